# One segment, one pool with two members, one listener. Omitted fields use the defaults of lbctl's flags.
segments:
- name: www
  prefix: 10.41.0.0/24
  gateways: [n1=10.41.0.251]
pools:
- name: www
  monitor: {type: http, path: /health}
members:
- {name: be1, pool: www, segment: www, address: 10.41.0.2:8080}
- {name: be2, pool: www, segment: www, address: 10.41.0.3:8080}
listeners:
- {name: www, vip: 10.99.0.21, port: 80, pool: www}
