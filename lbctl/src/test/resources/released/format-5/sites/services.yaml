services:
- name: edge
  vip: 192.0.2.50:80,443
  members: [n1=192.0.2.11, n2=192.0.2.12]
  forwarding: direct
  clientConnectionRate: 20
- name: cache
  vip: 192.0.2.51:6379,6380
  members: [192.0.2.101:6379, 192.0.2.102:6379]
  balance: leastconn
  monitor:
    steps:
    - send: PING\r\n
    - expect: +PONG
  allowList: [198.51.100.0/24]
  denyList: [198.51.100.66/32]
- name: postgres
  vip: 192.0.2.52:5432
  members: [pg1=192.0.2.131, pg2=192.0.2.132]
  monitor: {port: 8008, path: /primary}
  singlePrimary: true
  lease: 10s
