# Uses AF_XDP ports instead of packet sockets: QUORUMLB_OVERRIDES=af-xdp make up
#
# Loading the XDP program needs SYS_ADMIN, and locking the rings' memory needs IPC_LOCK. Each switch busy-polls on one thread,
# so this slows the lab down on a host with fewer cores than nodes.
x-af-xdp: &af-xdp
  cap_add: [SYS_ADMIN, IPC_LOCK]
  environment: {PORT_TYPE: af_xdp}

services:
  n1: *af-xdp
  n2: *af-xdp
  n3: *af-xdp
