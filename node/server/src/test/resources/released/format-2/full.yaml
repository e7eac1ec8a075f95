# Every field that format 2 added, none with its default.
node: n2
cluster:
  id: shop-cluster
  nodes:
    - {id: n1, address: 10.0.0.1}
    - {id: n2, address: 10.0.0.2}
    - {id: n3, address: 10.0.0.3}
data: /srv/quorumlb
ovs: {bridge: br-shop, rundir: /var/run/openvswitch}
dataplane: {datapathType: system}
uplink: {nextHop: 192.0.2.1}
links:
  uplink: {physical: eth1, addresses: 192.0.2.12/24, interface: up0, mac: "02:00:00:00:01:02"}
  blue: {physical: eth2, addresses: "10.20.0.12/24 fd00:20::12/64"}
announce: {birdSocket: /run/bird/bird.ctl, vips: /etc/bird/vips.conf, lease: /run/quorumlb/lease}
peers: {certificate: /etc/quorumlb/peer.crt, key: /etc/quorumlb/peer.key, ca: /etc/quorumlb/ca.crt, tls: speak}
hostNames: lb2.example lb2
vipPrefixes: 192.0.2.128/25
socket: /run/shop/api.sock
