# The lab configuration that `make up` applies: two segments, and the same four servers in three pools.
segments:
- name: p2
  prefix: 10.20.0.0/24
  prefix6: fd00:20::/64
  gateways:
  - {node: n1, address: 10.20.0.251}
  - {node: n2, address: 10.20.0.252}
  - {node: n3, address: 10.20.0.253}
  - {node: n1, address: "fd00:20::251"}
  - {node: n2, address: "fd00:20::252"}
  - {node: n3, address: "fd00:20::253"}
- name: p3
  prefix: 10.30.0.0/24
  prefix6: fd00:30::/64
  gateways:
  - {node: n1, address: 10.30.0.251}
  - {node: n2, address: 10.30.0.252}
  - {node: n3, address: 10.30.0.253}
  - {node: n1, address: "fd00:30::251"}
  - {node: n2, address: "fd00:30::252"}
  - {node: n3, address: "fd00:30::253"}
# These pools reset the connections of a failed member at once, so that each fault shows in the lab.
pools:
- name: web
  algorithm: HASH_ALGORITHM_V1
  slots: 1024
  onFailure: reset
  monitor: {type: MONITOR_TYPE_HTTP, path: /health, intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}
- name: web2
  algorithm: HASH_ALGORITHM_V2
  slots: 1024
  onFailure: reset
  monitor: {type: MONITOR_TYPE_HTTP, path: /health, intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}
- name: web6
  algorithm: HASH_ALGORITHM_V2
  slots: 1024
  onFailure: reset
  monitor: {type: MONITOR_TYPE_HTTP, path: /health, intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}
members:
- {name: be1, pool: web, segment: p2, address: "10.20.0.2:8080", weight: 1}
- {name: be2, pool: web, segment: p3, address: "10.30.0.2:8080", weight: 1}
- {name: be3, pool: web, segment: p2, address: "10.20.0.3:8080", weight: 1}
- {name: be4, pool: web, segment: p3, address: "10.30.0.3:8080", weight: 1}
- {name: be1, pool: web2, segment: p2, address: "10.20.0.2:8081", weight: 1}
- {name: be2, pool: web2, segment: p3, address: "10.30.0.2:8081", weight: 1}
- {name: be3, pool: web2, segment: p2, address: "10.20.0.3:8081", weight: 1}
- {name: be4, pool: web2, segment: p3, address: "10.30.0.3:8081", weight: 1}
- {name: be1, pool: web6, segment: p2, address: "[fd00:20::2]:8080", weight: 1}
- {name: be2, pool: web6, segment: p3, address: "[fd00:30::2]:8080", weight: 1}
- {name: be3, pool: web6, segment: p2, address: "[fd00:20::3]:8080", weight: 1}
- {name: be4, pool: web6, segment: p3, address: "[fd00:30::3]:8080", weight: 1}
listeners:
- {name: web-http, vip: 10.99.0.10, protocol: PROTOCOL_TCP, port: 80, pool: web}
- {name: web2-http, vip: 10.99.0.11, protocol: PROTOCOL_TCP, port: 80, pool: web2}
- {name: web2-dns, vip: 10.99.0.11, protocol: PROTOCOL_UDP, port: 53, memberPort: 5353, pool: web2}
- {name: web6-http, vip: "fd00:99::10", protocol: PROTOCOL_TCP, port: 80, pool: web6}
- {name: web6-dns, vip: "fd00:99::10", protocol: PROTOCOL_UDP, port: 53, memberPort: 5353, pool: web6}
