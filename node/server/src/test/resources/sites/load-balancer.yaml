# A load balancer with one VIP of each version of IP, and labels to find objects by: lbctl member list -l rack=7
segments:
- name: p2
  prefix: 10.20.0.0/24
  prefix6: fd00:20::/64
  labels: {site: a}
  gateways:
  - {node: n1, address: 10.20.0.251}
  - {node: n1, address: "fd00:20::251"}
pools:
- name: web
  slots: 1024
  labels: {team: shop, tier: web}
  monitor: {type: MONITOR_TYPE_HTTP, path: /health, intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}
- name: web6
  slots: 1024
  labels: {team: shop, tier: web}
  monitor: {type: MONITOR_TYPE_HTTP, path: /health, intervalMillis: 1000, timeoutMillis: 500, rise: 2, fall: 3}
members:
- {name: be1, pool: web, segment: p2, address: "10.20.0.2:8080", labels: {rack: "7"}}
- {name: be2, pool: web, segment: p2, address: "10.20.0.3:8080", labels: {rack: "8"}}
- {name: be1, pool: web6, segment: p2, address: "[fd00:20::2]:8080", labels: {rack: "7"}}
- {name: be2, pool: web6, segment: p2, address: "[fd00:20::3]:8080", labels: {rack: "8"}}
loadBalancers:
- name: shop
  vip: 10.99.0.30
  vip6: fd00:99::30
  description: all that sells
  labels: {team: shop}
listeners:
- {name: shop-http, loadBalancer: shop, vip: 10.99.0.30, protocol: PROTOCOL_TCP, port: 80, pool: web}
- {name: shop-http6, loadBalancer: shop, vip: "fd00:99::30", protocol: PROTOCOL_TCP, port: 80, pool: web6}
