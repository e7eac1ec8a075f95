# The configuration that `make up LAYOUT=routed` applies. The segment's prefixes and the VIPs are on no link: BGP announces them.
segments:
- name: fabric
  routed: true
  prefix: 10.99.1.0/24
  prefix6: fd00:99:1::/64
  gateways:
  - {node: n1, address: 10.99.1.1}
  - {node: n2, address: 10.99.1.2}
  - {node: n3, address: 10.99.1.3}
  - {node: n1, address: "fd00:99:1::1"}
  - {node: n2, address: "fd00:99:1::2"}
  - {node: n3, address: "fd00:99:1::3"}
# These pools reset the connections of a failed member at once, so that each fault shows in the lab.
pools:
- name: web
  forwarding: FORWARDING_SOURCE_NAT
  slots: 1024
  onFailure: reset
  monitor: {type: MONITOR_TYPE_HTTP, path: /health, intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}
- name: web2
  forwarding: FORWARDING_TUNNEL
  tunnel: {key: 100}
  slots: 1024
  onFailure: reset
  monitor: {type: MONITOR_TYPE_HTTP, path: /health, intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}
- name: web6
  forwarding: FORWARDING_SOURCE_NAT
  slots: 1024
  onFailure: reset
  monitor: {type: MONITOR_TYPE_HTTP, path: /health, intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}
members:
- {name: be1, pool: web, segment: fabric, address: "172.30.1.31:8080", weight: 1}
- {name: be2, pool: web, segment: fabric, address: "172.30.2.32:8080", weight: 1}
- {name: be3, pool: web, segment: fabric, address: "172.30.3.33:8080", weight: 1}
- {name: be4, pool: web, segment: fabric, address: "172.30.1.34:8080", weight: 1}
- {name: be1, pool: web2, segment: fabric, address: "172.30.1.31:8081", weight: 1}
- {name: be2, pool: web2, segment: fabric, address: "172.30.2.32:8081", weight: 1}
- {name: be3, pool: web2, segment: fabric, address: "172.30.3.33:8081", weight: 1}
- {name: be4, pool: web2, segment: fabric, address: "172.30.1.34:8081", weight: 1}
- {name: be1, pool: web6, segment: fabric, address: "[fd00:1:1::31]:8080", weight: 1}
- {name: be2, pool: web6, segment: fabric, address: "[fd00:1:2::32]:8080", weight: 1}
- {name: be3, pool: web6, segment: fabric, address: "[fd00:1:3::33]:8080", weight: 1}
- {name: be4, pool: web6, segment: fabric, address: "[fd00:1:1::34]:8080", weight: 1}
listeners:
- {name: web-http, vip: 10.99.0.10, protocol: PROTOCOL_TCP, port: 80, pool: web}
- {name: web-dns, vip: 10.99.0.10, protocol: PROTOCOL_UDP, port: 53, memberPort: 5353, pool: web}
- {name: web2-http, vip: 10.99.0.11, protocol: PROTOCOL_TCP, port: 8081, pool: web2}
- {name: web2-dns, vip: 10.99.0.11, protocol: PROTOCOL_UDP, port: 5353, memberPort: 5353, pool: web2}
- {name: web2-http6, vip: "fd00:99::11", protocol: PROTOCOL_TCP, port: 8081, pool: web2}
- {name: web2-dns6, vip: "fd00:99::11", protocol: PROTOCOL_UDP, port: 5353, memberPort: 5353, pool: web2}
- {name: web6-http, vip: "fd00:99::10", protocol: PROTOCOL_TCP, port: 80, pool: web6}
- {name: web6-dns, vip: "fd00:99::10", protocol: PROTOCOL_UDP, port: 53, memberPort: 5353, pool: web6}
