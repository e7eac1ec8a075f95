# Every field and form that format 3 added, none with its default.
node: n2
cluster:
  id: shop-cluster
  nodes:
    - {id: n1, address: 192.0.2.11}
    - {id: n2, address: 192.0.2.12}
    - {id: n3, address: 192.0.2.13}
data: /srv/quorumlb
ovs: {bridge: br-shop, rundir: /var/run/openvswitch}
dataplane: {datapathType: system, conntrackZones: 40000-59999}
uplink: {link: lan, nextHop: 192.0.2.1}
links:
  lan: {shared: bond0}
  blue: {physical: eth2, addresses: [10.20.0.12/24, "fd00:20::12/64"]}
election: {max: 2s}
probeCertificates: /srv/probe-certificates
hostNames: [lb2.example, lb2]
vipPrefixes: [192.0.2.128/25, "2001:db8::/64"]
