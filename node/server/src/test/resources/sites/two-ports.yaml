# The same servers on two ports that fail separately: one list of members, two health checks.
segments:
- name: p2
  prefix: 10.20.0.0/24
  gateways:
  - {node: n1, address: 10.20.0.251}
pools:
- name: web
  slots: 1024
  monitor: {type: MONITOR_TYPE_HTTP, path: /health, intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}
- name: web-tls
  slots: 1024
  follow: web
  port: 443
  monitor: {type: MONITOR_TYPE_HTTPS, path: /health, tlsName: shop.example.com, intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}
members:
- {name: be1, pool: web, segment: p2, address: 10.20.0.2:80}
- {name: be2, pool: web, segment: p2, address: 10.20.0.3:80}
listeners:
- {name: http, vip: 192.0.2.10, protocol: PROTOCOL_TCP, port: 80, pool: web}
- {name: https, vip: 192.0.2.10, protocol: PROTOCOL_TCP, port: 443, pool: web-tls}
