segments:
  - {name: p2, prefix: 10.20.0.0/24}
pools:
  - name: shop
    slots: 256
    monitor: {path: /health, rise: 1}
members:
  - {name: be1, pool: shop, segment: p2, address: "10.20.0.2:8080"}
  - {name: be2, pool: shop, segment: p2, address: "10.20.0.3:8080"}
listeners:
  - {name: shop, vip: "10.99.0.20:80", pool: shop}
