segments:
- name: lan
  prefix: 192.0.2.0/24
  gateways:
  - {node: n1, address: 192.0.2.14}
pools:
- {name: snat, forwarding: FORWARDING_SOURCE_NAT, slots: 256, monitor: {type: MONITOR_TYPE_TCP}}
- {name: direct, forwarding: FORWARDING_DIRECT, slots: 256, monitor: {type: MONITOR_TYPE_TCP}}
members:
- {name: be1, pool: snat, segment: lan, address: "192.0.2.21:8080"}
- {name: be2, pool: snat, segment: lan, address: "192.0.2.22:8080"}
- {name: be1, pool: direct, segment: lan, address: "192.0.2.21:8081"}
- {name: be2, pool: direct, segment: lan, address: "192.0.2.22:8081"}
listeners:
- {name: snat, vip: 192.0.2.50, protocol: PROTOCOL_TCP, port: 8080, pool: snat}
- {name: direct, vip: 192.0.2.51, protocol: PROTOCOL_TCP, port: 8081, pool: direct}
