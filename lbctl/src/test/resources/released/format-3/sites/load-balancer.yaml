# A load balancer with an IPv4 and an IPv6 VIP. Labels select objects: lbctl member list -l rack=7
# Top-level keys that begin with x- are ignored; they can hold anchors.
x-pool: &pool
  labels: {team: shop, tier: web}
  monitor: {type: http, path: /health, interval: 2s}
segments:
- name: shop
  prefix: 10.43.0.0/24
  prefix6: fd00:43::/64
  labels: {site: a}
  gateways:
  - {node: n1, address: 10.43.0.251}
  - {node: n1, address: "fd00:43::251"}
pools:
- {<<: *pool, name: shop}
- {<<: *pool, name: shop6}
members:
- {name: be1, pool: shop, segment: shop, address: 10.43.0.2:8080, labels: {rack: 7}}
- {name: be2, pool: shop, segment: shop, address: 10.43.0.3:8080, labels: {rack: 8}}
- {name: be1, pool: shop6, segment: shop, address: "[fd00:43::2]:8080", labels: {rack: 7}}
- {name: be2, pool: shop6, segment: shop, address: "[fd00:43::3]:8080", labels: {rack: 8}}
loadBalancers:
- name: shop
  vip: 10.99.0.30
  vip6: fd00:99::30
  description: the web shop
  labels: {team: shop}
listeners:
- {name: shop-http, loadBalancer: shop, vip: 10.99.0.30, port: 80, pool: shop}
- {name: shop-http6, loadBalancer: shop, vip: "fd00:99::30", port: 80, pool: shop6}
