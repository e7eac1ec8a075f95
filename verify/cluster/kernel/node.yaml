node: n1
cluster:
  id: kernel
  nodes:
    - {id: n1, address: 192.0.2.11}
data: /tmp/quorumlb
ovs: {bridge: br-lb, rundir: /run/openvswitch}
dataplane: {datapathType: system}
uplink: {link: lan, nextHop: 192.0.2.1, nextHop6: "fd00:1::1"}
links:
  lan: {shared: eth0}
