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
dataplane: {datapathType: netdev, portType: af_packet}
uplink: {port: x-uplink, interface: uplink, nextHop: 10.10.0.1, nextHop6: "fd00:10::1"}
segments:
  p2: {port: x-p2, interface: p2}
  p3: {port: x-p3, interface: p3}
announce:
  birdSocket: /run/bird/bird.ctl
  vips: /run/quorumlb/vips.conf
  vips6: /run/quorumlb/vips6.conf
  lease: /run/quorumlb/announce-lease
election: {min: 300ms, max: 600ms}
access:
  certificate: /etc/quorumlb/access/node.crt
  key: /etc/quorumlb/access/node.key
  clientCa: /etc/quorumlb/access/ca.crt
  tokens: /etc/quorumlb/access/tokens
