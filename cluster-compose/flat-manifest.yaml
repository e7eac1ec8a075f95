# The configuration that `make up LAYOUT=flat` applies: nodes, VIPs and three members share one network, and be4 is behind the router.
segments:
- name: lan
  prefix: 172.30.0.0/24
  prefix6: fd00:1::/64
  router: 172.30.0.1
  router6: fd00:1::1
  gateways:
  - {node: n1, address: 172.30.0.251}
  - {node: n2, address: 172.30.0.252}
  - {node: n3, address: 172.30.0.253}
  - {node: n1, address: "fd00:1::251"}
  - {node: n2, address: "fd00:1::252"}
  - {node: n3, address: "fd00:1::253"}
pools:
- name: web
  forwarding: FORWARDING_SOURCE_NAT
  slots: 1024
  monitor: {type: MONITOR_TYPE_HTTP, path: /health, intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}
- name: web2
  forwarding: FORWARDING_DIRECT
  slots: 1024
  monitor: {type: MONITOR_TYPE_HTTP, path: /health, intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}
- name: web6
  forwarding: FORWARDING_SOURCE_NAT
  slots: 1024
  monitor: {type: MONITOR_TYPE_HTTP, path: /health, intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}
members:
- {name: be1, pool: web, segment: lan, address: "172.30.0.31:8080", weight: 1}
- {name: be2, pool: web, segment: lan, address: "172.30.0.32:8080", weight: 1}
- {name: be3, pool: web, segment: lan, address: "172.30.0.33:8080", weight: 1}
- {name: be4, pool: web, segment: lan, address: "10.30.0.3:8080", weight: 1}
- {name: be1, pool: web2, segment: lan, address: "172.30.0.31:8081", weight: 1}
- {name: be2, pool: web2, segment: lan, address: "172.30.0.32:8081", weight: 1}
- {name: be3, pool: web2, segment: lan, address: "172.30.0.33:8081", weight: 1}
- {name: be1, pool: web6, segment: lan, address: "[fd00:1::31]:8080", weight: 1}
- {name: be2, pool: web6, segment: lan, address: "[fd00:1::32]:8080", weight: 1}
- {name: be3, pool: web6, segment: lan, address: "[fd00:1::33]:8080", weight: 1}
- {name: be4, pool: web6, segment: lan, address: "[fd00:30::3]:8080", weight: 1}
listeners:
- {name: web-http, vip: 172.30.0.50, protocol: PROTOCOL_TCP, port: 80, pool: web}
- {name: web-dns, vip: 172.30.0.50, protocol: PROTOCOL_UDP, port: 53, memberPort: 5353, pool: web}
- {name: web2-http, vip: 172.30.0.51, protocol: PROTOCOL_TCP, port: 8081, pool: web2}
- {name: web6-http, vip: "fd00:1::50", protocol: PROTOCOL_TCP, port: 80, pool: web6}
- {name: web6-dns, vip: "fd00:1::50", protocol: PROTOCOL_UDP, port: 53, memberPort: 5353, pool: web6}
