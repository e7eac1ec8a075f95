# A linked pool: the same servers on two ports, with one member list and a health check for each port.
segments:
- name: portal
  prefix: 10.44.0.0/24
  gateways: [n1=10.44.0.251]
pools:
- name: portal
  monitor: {type: http, path: /health}
- name: portal-tls
  follow: portal
  port: 443
  monitor: {type: https, path: /health, tlsName: portal.example.com}
members:
- {name: be1, pool: portal, segment: portal, address: 10.44.0.2:80}
- {name: be2, pool: portal, segment: portal, address: 10.44.0.3:80}
listeners:
- {name: portal-http, vip: 10.99.0.24:80, pool: portal}
- {name: portal-https, vip: 10.99.0.24:443, pool: portal-tls}
