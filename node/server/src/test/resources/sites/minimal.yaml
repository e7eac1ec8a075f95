# One network, one pool of two members, one port.
segments:
- name: p2
  prefix: 10.20.0.0/24
  gateways:
  - {node: n1, address: 10.20.0.251}
pools:
- name: web
  slots: 1024
  monitor:
    type: MONITOR_TYPE_HTTP
    path: /health
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
members:
- {name: be1, pool: web, segment: p2, address: "10.20.0.2:8080", weight: 100}
- {name: be2, pool: web, segment: p2, address: "10.20.0.3:8080", weight: 100}
listeners:
- {name: www, vip: 10.99.0.10, protocol: PROTOCOL_TCP, port: 80, pool: web}
