# What this machine is in its cluster. The other nodes have the same file but for 'node' and the addresses in 'links'.
# Check it with: lbnode --check /etc/quorumlb/node.yaml    Then: lbnode setup && systemctl restart quorumlb-node

# The id of this machine, one of those below.
node:

# By these addresses the nodes reach each other, on an interface that the switch does not get.
cluster:
  id: lb
  nodes:
    - {id: n1, address: 172.30.0.11}
    - {id: n2, address: 172.30.0.12}
    - {id: n3, address: 172.30.0.13}
#ports: {raft: 7401, peer: 7402, api: 7400, json: 7403, http: 7480}

data: /var/lib/quorumlb

ovs: {bridge: br-lb, rundir: /run/openvswitch}
dataplane:
  #datapathType: netdev
  #portType: af_packet
  # Clear of the zones of OVN, which counts from 1.
  conntrackZones: 40000-59999

# The router towards clients.
uplink: {nextHop: 192.0.2.1}

# The networks that 'lbnode setup' makes: the interface with the cable, which the switch takes, and this node's own address there.
# The uplink leads to clients, each other one to members; its name is that of the segment in 'lbctl segment create'.
links:
  uplink: {physical: eno2, addresses: 192.0.2.11/24}
  servers: {physical: eno3, addresses: 10.20.0.11/24}

# BIRD includes the files with the VIPs: see /usr/share/quorumlb-node/bird.conf.
announce:
  birdSocket: /run/bird/bird.ctl
  vips: /run/quorumlb/vips.conf
  #vips6: /run/quorumlb/vips6.conf
  lease: /run/quorumlb/announce-lease

# The files are what 'lbctl ca issue n1 --for node' makes. Without this section clients are served on this machine only.
access:
  certificate: /etc/quorumlb/access/node.crt
  key: /etc/quorumlb/access/node.key
  clientCa: /etc/quorumlb/access/ca.crt

# Without this section nodes speak plain text with each other.
peers:
  certificate: /etc/quorumlb/access/node.crt
  key: /etc/quorumlb/access/node.key
  ca: /etc/quorumlb/access/ca.crt
