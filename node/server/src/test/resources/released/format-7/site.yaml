node: n1
cluster:
  id: quorumlb-site
  nodes:
    - {id: n1, address: 172.30.0.11}
    - {id: n2, address: 172.30.0.12}
    - {id: n3, address: 172.30.0.13}
ports: {raft: 7401, peer: 7402, api: 7400, json: 7403, http: 7480}
data: /var/lib/quorumlb
ovs: {bridge: br-lb, rundir: /run/openvswitch}
dataplane: {datapathType: netdev, portType: af_packet, conntrackZones: 40000-59999}
uplink: {nextHop: 10.10.0.1, nextHop6: "fd00:10::1"}
links:
  uplink:
    physical: x-uplink
    addresses: 10.10.0.11/24 fd00:10::11/64
    mac: 02:51:55:01:00:01
  p2:
    physical: x-p2
    addresses: 10.20.0.11/24 fd00:20::11/64
    mac: 02:51:55:01:02:01
  p3:
    physical: x-p3
    addresses: 10.30.0.11/24 fd00:30::11/64
    mac: 02:51:55:01:03:01
announce:
  birdSocket: /run/bird/bird.ctl
  vips: /run/quorumlb/vips.conf
  vips6: /run/quorumlb/vips6.conf
  lease: /run/quorumlb/announce-lease
access:
  certificate: /etc/quorumlb/access/node.crt
  key: /etc/quorumlb/access/node.key
  clientCa: /etc/quorumlb/access/ca.crt
  tokens: /etc/quorumlb/access/tokens
peers:
  certificate: /etc/quorumlb/access/peer.crt
  key: /etc/quorumlb/access/peer.key
  ca: /etc/quorumlb/access/ca.crt
  tls: require
