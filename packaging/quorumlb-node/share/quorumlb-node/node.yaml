# For hosts with one interface and no BGP, 'lbnode init' and 'lbnode join' replace this file.
#
# Node configuration with dedicated interfaces and BGP. It is the same on all nodes, except for 'node' and the addresses in 'links'.
# Validate it with: lbnode --check /etc/quorumlb/node.yaml    Then: lbnode setup && systemctl restart quorumlb-node

# The ID of this node, one of cluster.nodes.
node:

# The control addresses of the nodes. They must be on an interface that is not attached to the bridge.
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
  # Avoids OVN's zones, which start at 1.
  conntrackZones: 40000-59999

# The router towards clients.
uplink: {nextHop: 192.0.2.1}

# The networks that 'lbnode setup' creates: the physical interface to attach to the bridge, and this node's local address.
# The uplink leads to clients. Every other link leads to members and is named after its segment ('lbctl segment create').
links:
  uplink: {physical: eno2, addresses: 192.0.2.11/24}
  servers: {physical: eno3, addresses: 10.20.0.11/24}

# BIRD includes the VIP route files: see /usr/share/quorumlb-node/bird.conf.
announce:
  birdSocket: /run/bird/bird.ctl
  vips: /run/quorumlb/vips.conf
  #vips6: /run/quorumlb/vips6.conf
  lease: /run/quorumlb/announce-lease

# Create these files with 'lbctl ca issue n1 --for node'. Without this section the API listens on loopback only.
access:
  certificate: /etc/quorumlb/access/node.crt
  key: /etc/quorumlb/access/node.key
  clientCa: /etc/quorumlb/access/ca.crt

# Mutual TLS between the nodes.
peers:
  certificate: /etc/quorumlb/access/node.crt
  key: /etc/quorumlb/access/node.key
  ca: /etc/quorumlb/access/ca.crt
