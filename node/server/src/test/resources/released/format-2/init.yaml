# What this machine is in its cluster. 'lbnode --check FILE' says whether it can be used; restart the node after a change.
# Lines that begin with # show what a field is without them, or an example.

node: n1                                             # id of this machine, one of cluster.nodes
cluster:
  id: lb                                             # name of the cluster, the same on all nodes
  nodes:                                             # id, and IPv4 address by which the others reach it
    - {id: n1, address: 172.30.0.11}
    - {id: n2, address: 172.30.0.12}
    - {id: n3, address: 172.30.0.13}
#ports:
#  raft: 7401                                        # port of the replicated log, for nodes only
#  peer: 7402                                        # port of gossip, for nodes only
#  api: 7400                                         # port of the API over gRPC
#  json: 7403                                        # port of the API over HTTP, of lbctl and the page
#  http: 7480                                        # port of health and metrics
data: /var/lib/quorumlb                              # folder of what the cluster has committed
ovs:
  bridge: br-lb                                      # bridge of Open vSwitch
  rundir: /run/openvswitch                           # folder of its sockets
#dataplane:
#  datapathType: netdev                              # who forwards packets: the switch's process (netdev) or the kernel (system)
#  portType: af_packet                               # how it takes them from the wire: af_packet or af_xdp
uplink:
  nextHop: 192.0.2.1                                 # router towards clients; this one, nextHop6 or both
  #nextHop6: "fe80::1"                               # the same for IPv6
links:                                               # networks that 'lbnode setup' makes: uplink leads to clients, the others to members
  uplink:
    physical: eno2                                   # interface with the cable; the switch takes it
    addresses: 192.0.2.11/24                         # the node's own addresses there
  servers:
    physical: eno3                                   # interface with the cable; the switch takes it
    addresses: 10.20.0.11/24                         # the node's own addresses there
announce:
  birdSocket: /run/bird/bird.ctl                     # control socket of BIRD
  vips: /run/quorumlb/vips.conf                      # routes of the VIPs, which BIRD's configuration includes; needed with nextHop
  #vips6: /run/quorumlb/vips6.conf                   # the same for IPv6; needed with nextHop6
  lease: /run/quorumlb/announce-lease                # file by which the watchdog sees that the controller lives
#election:
#  min: 500ms                                        # a node waits for a silent leader at least so long, 100ms..30s
#  max: 1000ms                                       # and at most so long; more than min
access:
  certificate: /etc/quorumlb/access/node.crt         # the node's certificate for clients, its chain behind it
  key: /etc/quorumlb/access/node.key                 # its key (PKCS #8)
  clientCa: /etc/quorumlb/access/ca.crt              # who signs the certificates of clients
  #tokens: /etc/quorumlb/access/tokens               # clients that show a token, a line each
peers:
  certificate: /etc/quorumlb/access/node.crt         # the node's certificate for the other nodes
  key: /etc/quorumlb/access/node.key                 # its key (PKCS #8)
  ca: /etc/quorumlb/access/ca.crt                    # who signs the certificates of nodes
  #tls: require                                      # also accept and speak, while a running cluster changes over to TLS
#hostNames: lb1.example lb1                          # names by which browsers call a node without access
#vipPrefixes: 192.0.2.128/25                         # networks that VIPs come from; from anywhere by default
#socket: /run/quorumlb/api.sock                      # API for administrators of this machine; off for none
