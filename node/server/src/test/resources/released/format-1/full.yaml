# Every field that there is, none with its default.
node: n2
cluster:
  id: shop-cluster
  nodes:
    - {id: n1, address: 10.0.0.1}
    - {id: n2, address: 10.0.0.2}
    - {id: n3, address: 10.0.0.3}
    - {id: n4, address: 10.0.0.4}
    - {id: n5, address: 10.0.0.5}
ports:
  raft: 17401
  peer: 17402
  api: 17400
  json: 17403
  http: 17480
data: /srv/quorumlb
ovs:
  bridge: br-shop
  rundir: /var/run/openvswitch
dataplane:
  datapathType: netdev
  portType: af_xdp
uplink:
  port: eth1
  interface: up0
  nextHop: 192.0.2.1
  nextHop6: "2001:db8::1"
segments:
  blue: {port: eth2, interface: blue0}
  green-2: {port: eth3, interface: green0}
announce:
  birdSocket: /run/bird/bird.ctl
  vips: /etc/bird/vips.conf
  vips6: /etc/bird/vips6.conf
  lease: /run/quorumlb/lease
election:
  min: 150ms
  max: 2s
access:
  certificate: /etc/quorumlb/node.crt
  key: /etc/quorumlb/node.key
  clientCa: /etc/quorumlb/clients.crt
  tokens: /etc/quorumlb/tokens
