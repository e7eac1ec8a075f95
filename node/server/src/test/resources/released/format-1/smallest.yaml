node: n1
cluster: {id: a, nodes: [{id: n1, address: 10.0.0.1}]}
data: /var/lib/quorumlb
ovs: {bridge: br-lb, rundir: /run/openvswitch}
uplink: {port: x0, interface: i0, nextHop: 192.0.2.1}
segments: {p2: {port: x1, interface: i1}}
announce: {birdSocket: /run/bird/bird.ctl, vips: /run/vips.conf, lease: /run/lease}
