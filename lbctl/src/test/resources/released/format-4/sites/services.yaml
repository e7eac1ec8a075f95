# Five services in the short form. Omitted keys have the defaults of 'lbctl service create'.
services:
- name: news
  vip: 10.60.0.70:80
  members: [10.60.0.101:8080, 10.60.0.102:8080]
  monitor: {path: /health}
- name: news-tls
  vip: 10.60.0.70:443
  members: [10.60.0.101, 10.60.0.102]
  forwarding: direct                      # members see the client's address
- name: billing
  vip: 10.60.0.71:443
  members:
  - billing1=10.60.0.111:8443
  - {name: billing2, address: 10.60.0.112:8443, weight: 50, maxConnections: 2000}
  balance: least-connections
- name: resolver
  vip: 10.60.0.72:53
  protocol: tcp,udp
  members: [10.60.0.121, 10.60.0.122]
  monitor: {dnsName: example.com}
- name: postgres
  vip: 10.60.0.73:5432
  members: [pg1=10.60.0.131, pg2=10.60.0.132]
  monitor: {port: 8008, path: /primary}
  singlePrimary: true
  tcpIdleTimeout: 8h
