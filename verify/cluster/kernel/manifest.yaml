segments:
- name: lan
  prefix: 192.0.2.0/24
  prefix6: fd00:1::/64
  router: 192.0.2.1
  router6: fd00:1::1
  gateways:
  - {node: n1, address: 192.0.2.14}
  - {node: n1, address: "fd00:1::14"}
pools:
- {name: snat, forwarding: FORWARDING_SOURCE_NAT, slots: 256, monitor: {type: MONITOR_TYPE_TCP}}
- {name: direct, forwarding: FORWARDING_DIRECT, slots: 256, monitor: {type: MONITOR_TYPE_TCP}}
- {name: gre, forwarding: tunnel, tunnel: {type: gre}, slots: 256, monitor: tcp}
- {name: vxlan, forwarding: tunnel, tunnel: {type: vxlan}, slots: 256, monitor: tcp}
members:
- {name: be1, pool: snat, segment: lan, address: "192.0.2.21:8080"}
- {name: be2, pool: snat, segment: lan, address: "192.0.2.22:8080"}
- {name: be1, pool: direct, segment: lan, address: "192.0.2.21:8081"}
- {name: be2, pool: direct, segment: lan, address: "192.0.2.22:8081"}
- {name: be1, pool: gre, segment: lan, address: "198.51.100.21:8082"}
- {name: be2, pool: gre, segment: lan, address: "198.51.100.22:8082"}
- {name: be1, pool: vxlan, segment: lan, address: "198.51.100.21:8082"}
- {name: be2, pool: vxlan, segment: lan, address: "198.51.100.22:8082"}
loadBalancers:
- {name: from-gre, vip: 203.0.113.1, overflow: {senders: [198.51.100.30], type: gre, only: true}}
- {name: from-vxlan, vip: 203.0.113.2, overflow: {senders: [198.51.100.30], type: vxlan, only: true}}
listeners:
- {name: snat, vip: 192.0.2.50, protocol: PROTOCOL_TCP, port: 8080, pool: snat}
- {name: direct, vip: 192.0.2.51, protocol: PROTOCOL_TCP, port: 8081, pool: direct}
- {name: gre4, vip: 192.0.2.52, protocol: any, pool: gre, fragments: true}
- {name: gre6, vip: "fd00:1::52", protocol: any, pool: gre, fragments: true}
- {name: from-gre-tcp, vip: 203.0.113.1, loadBalancer: from-gre, protocol: tcp, port: 8080, pool: snat, fragments: true}
- {name: from-gre-udp, vip: 203.0.113.1, loadBalancer: from-gre, protocol: udp, port: 8080, pool: snat, fragments: true}
- {name: vxlan4, vip: 192.0.2.53, protocol: any, pool: vxlan, fragments: true}
- {name: vxlan6, vip: "fd00:1::53", protocol: any, pool: vxlan, fragments: true}
- {name: from-vxlan-tcp, vip: 203.0.113.2, loadBalancer: from-vxlan, protocol: tcp, port: 8080, pool: snat, fragments: true}
- {name: from-vxlan-udp, vip: 203.0.113.2, loadBalancer: from-vxlan, protocol: udp, port: 8080, pool: snat, fragments: true}
