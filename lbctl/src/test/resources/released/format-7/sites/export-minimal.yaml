segments:
- name: p2
  prefix: 10.20.0.0/24
  gateways:
  - n1=10.20.0.251
  - n2=10.20.0.252
  - n3=10.20.0.253
  - n1=fd00:20::251
  - n2=fd00:20::252
  - n3=fd00:20::253
  prefix6: fd00:20::/64
  router: 10.20.0.1
  sourceAddresses: [n1=10.20.0.241]
- name: p3
  prefix: 10.30.0.0/24
  gateways:
  - n1=10.30.0.251
  - n2=10.30.0.252
  - n3=10.30.0.253
  - n1=fd00:30::251
  - n2=fd00:30::252
  - n3=fd00:30::253
  prefix6: fd00:30::/64
  labels: {site: a}
services:
- name: brief
  vip: 10.99.0.37:6000
  protocol: udp
  members: [be1=10.20.0.2, be2=10.30.0.2]
  slots: 256
  monitor: none
  forwarding: nat
  tcpIdleTimeout: 10s
  udpIdleTimeout: 10s
  hash: source-address
  fragments: true
- name: db
  vip: 10.99.0.41:80
  members:
  - {name: db1, address: 10.20.0.2:8091, priority: 20}
  - {name: db2, address: 10.20.0.3:8091, priority: 10}
  slots: 256
  monitor: none
  singlePrimary: true
  healthyStandbys: true
- name: exact
  vip: '10.99.0.43:80,443'
  members: [a=10.20.0.8]
  slots: 256
  monitor: {port: 8080}
  checkPorts: false
- name: few
  vip: 10.99.0.44:80
  members: [a=10.30.0.2:8090, b=10.30.0.3:8090]
  slots: 256
  monitor: none
  balance: least-connections
  onFailure: reset
  hostTimeout: 45s
  pathChecks: false
- name: inner
  vip: 10.99.0.42:8105
  protocol: udp
  members: [db1=10.20.0.3:8100]
  slots: 256
  monitor: none
  singlePrimary: true
- name: leased
  vip: 10.99.0.42:8100-8109
  protocol: udp
  members: [db1=10.20.0.2]
  slots: 256
  monitor: none
  singlePrimary: true
  lease: 10s
- name: least
  vip: 10.99.0.40:80
  members:
  - large=10.20.0.3:8090
  - late=10.20.0.2:8094
  - {name: small, address: 10.20.0.2:8090, maxConnections: 10}
  slots: 256
  monitor: none
  balance: least-connections
  memberMaxConnections: 500
  onFailure: reset
- name: open
  vip: 10.99.0.46:80
  members: [a=10.20.0.2:6003, b=10.20.0.3:6003]
  slots: 256
  forwarding: nat
  onFailure: reset
  whenEmpty: fail-open
- name: ports
  vip: '10.20.0.51:80:8095,443:8096'
  members: [a=10.20.0.2]
  slots: 256
  logConnections: true
  denyList: ports-deny
  preferredNodes: [n2, n1]
- name: together
  vip: '10.99.0.45:80:8101,443:8102'
  members: [a=10.20.0.2]
  slots: 256
  affinityTimeout: 5m
pools:
- name: Secure_1.a
  slots: 256
  monitor:
    type: https
    path: /ready
    method: post
    headers: {Authorization: '<hidden>'}
    expectStatus: '200-299,401'
    expectBody: ok
    tlsName: app.example.test
    tlsAuthority: |
      -----BEGIN CERTIFICATE-----
      MIIBnjCCAUSgAwIBAgIUNNtkg+g0X5IcxuXeweSvXga6vUcwCgYIKoZIzj0EAwIw
      LTERMA8GA1UECgwIcXVvcnVtbGIxGDAWBgNVBAMMD3F1b3J1bWxiIGxhYiBDQTAe
      Fw0yNzAxMDgxNjA5NDlaFw0zNzAxMDUxNjA5NDlaMC0xETAPBgNVBAoMCHF1b3J1
      bWxiMRgwFgYDVQQDDA9xdW9ydW1sYiBsYWIgQ0EwWTATBgcqhkjOPQIBBggqhkjO
      PQMBBwNCAAQWzJmCd2YDICK6Ho6vbWcndnyYTL2qTqDCtYtxJFEdSiqYqiNxgJer
      wc4+CyAzUKCWGVeWx7S7QSixnb3NoCQqo0IwQDAPBgNVHRMBAf8EBTADAQH/MA4G
      A1UdDwEB/wQEAwIBBjAdBgNVHQ4EFgQUciPKZjadyKwPJfolrMc8mqJEZ04wCgYI
      KoZIzj0EAwIDSAAwRQIgXVSwsxkyjgDZeuIW9a0iM+wcn3ookJnPgCUZF0Awg2YC
      IQDxi2mmrQxi1VqI+DeZfLm5WarFrJ+dMuqA6LyNMFr6Ng==
      -----END CERTIFICATE-----
- {name: deploy, slots: 256, monitor: none, expectedHealthy: 2, forwarding: source-nat}
- name: direct
  slots: 256
  monitor: {type: icmp, address: member}
  forwarding: direct
- name: dns
  slots: 256
  monitor: {type: udp, port: 5353, payloadText: ping, expectText: ping}
  guards:
    massFailurePercent: 60
    movedMaxPercent: 70
    panicPercent: 10
    flapLimit: 5000
    flapReuse: 2000
    flapHalfLife: 30s
    generationInterval: 300ms
    settleMax: 2s
  minEligible: 2
  labels: {team: net}
- name: dns-tls
  slots: 256
  monitor: {type: tls, tls: any}
  follow: dns
  port: 8853
- {name: far6, slots: 256, monitor: tcp}
- name: found
  slots: 256
  monitor: none
  dns: {name: found.example.test, port: 6002, servers: [172.30.0.254:5354]}
  forwarding: nat
- name: raw
  algorithm: v1
  slots: 512
  monitor: {path: '/health?of=printer', port: 631}
  labels: {tier: lab}
- name: redis
  slots: 256
  monitor: {type: tcp, steps: ['send <hidden>', 'expect +OK']}
- name: rpc
  slots: 256
  monitor: {type: grpc, service: shop.Cart, tls: system}
  labels: {'n': 46-99}
- name: shop
  slots: 256
  monitor: tcp
  labels: {team: shop}
- name: snat
  slots: 256
  monitor: {path: /health, timeout: 900ms, weightHeader: X-Weight}
  minEligible: 2
  forwarding: source-nat
  tcpIdleTimeout: 8h
  udpIdleTimeout: 45s
  affinityTimeout: 5m
- name: spare6
  slots: 256
  monitor: {type: udp, port: 5354, payloadText: quiet, silenceUp: true}
- name: tunnel
  slots: 256
  monitor: {type: dns, dnsName: shop.example.test}
  forwarding: tunnel
  tunnel: {type: gre, key: 7, mtu: 1400}
- name: web
  algorithm: v1
  monitor: {path: /health}
  guards: {movedMaxPercent: 1}
  minEligible: 3
- name: web2
  monitor: {path: /health}
  guards: {flapLimit: 0, flapReuse: 0}
  minEligible: 2
- name: web6
  slots: 2048
  monitor: {path: /health}
  guards: {panicPercent: 60}
members:
- {name: a, pool: deploy, address: 10.20.0.2:8092}
- {name: b, pool: deploy, address: 10.20.0.3:8092}
- {name: c, pool: deploy, address: 10.20.0.2:8093}
- {name: d, pool: deploy, address: 10.20.0.3:8093}
- {name: be3, pool: direct, address: 10.20.0.3:6001}
- name: be1
  pool: dns
  address: 10.20.0.2:9053
  labels: {rack: '7'}
- {name: be2, pool: dns, address: 10.30.0.2:9053, weight: 50}
- name: be3
  pool: dns
  address: 10.20.0.3:9053
  weight: 300
  labels: {note: 'a b=c', rack: '8'}
- {name: far, pool: far6, address: '[fd00:20::9]:80'}
- {name: printer, pool: raw, address: 10.20.0.9:9100, staticMac: 02:00:0a:14:00:0a}
- name: be1
  pool: snat
  address: 10.20.0.2:8080
  weight: 70
  labels: {rack: '9'}
- {name: be3, pool: snat, address: 10.20.0.3:8080}
- {name: be1, pool: spare6, address: '[fd00:20::2]:9054'}
- {name: be2, pool: spare6, address: '[fd00:30::2]:9054'}
- {name: be1, pool: web, address: 10.20.0.2:8080, weight: 9}
- {name: be2, pool: web, address: 10.30.0.2:8080, weight: 1}
- {name: be3, pool: web, address: 10.20.0.3:8080, weight: 1}
- {name: be4, pool: web, address: 10.30.0.3:8080, weight: 1}
- {name: be1, pool: web2, address: 10.20.0.2:8081, weight: 500}
- {name: be2, pool: web2, address: 10.30.0.2:8081}
- {name: be4, pool: web2, address: 10.30.0.3:8081}
- {name: be1, pool: web6, address: '[fd00:20::2]:8080', weight: 1}
- {name: be2, pool: web6, address: '[fd00:30::2]:8080', weight: 1}
- {name: be3, pool: web6, address: '[fd00:20::3]:8080'}
- {name: be4, pool: web6, address: '[fd00:30::3]:8080', weight: 1}
listeners:
- {name: all-tcp, vip: '[fd00:99::34]:all', pool: far6, hash: source-address}
- name: any
  vip: 10.99.0.33
  protocol: any
  pool: raw
  hash: addresses
  whenEmpty: withdraw
  labels: {tier: lab}
- name: names
  vip: 10.99.0.32:53
  protocol: udp
  pool: dns
  memberPort: 9053
  affinity: remembered
  whenEmpty: fail-open
- name: names6
  vip: '[fd00:99::30]:53'
  protocol: udp
  pool: spare6
  loadBalancer: shop
  whenEmpty: fallback-pool
  fallbackPool: web6
- name: owned
  vip: 10.20.0.50:80
  pool: snat
  maxNewConnectionsPerSecond: 1000
  maxNewConnectionsPerSecondPerClient: 20
  allowList: office
  denyList: blocked
- name: range
  vip: 10.99.0.30:7000-7999
  pool: dns
  loadBalancer: shop
  hash: source-address
  whenEmpty: reject
  labels: {tier: edge}
- {name: sticky, vip: 10.99.0.35:5060, protocol: udp, pool: dns, memberPort: 5060, affinity: remembered}
- {name: web-http, vip: 10.99.0.10:80, pool: web}
- {name: web2-dns, vip: 10.99.0.11:53, protocol: udp, pool: web2, memberPort: 5353}
- {name: web2-http, vip: 10.99.0.11:80, pool: web2, hash: source-address, whenEmpty: reject}
- {name: web6-dns, vip: '[fd00:99::10]:53', protocol: udp, pool: web6, memberPort: 5353}
- {name: web6-http, vip: '[fd00:99::10]:80', pool: web6}
loadBalancers:
- name: shop
  vip: 10.99.0.30
  vip6: fd00:99::30
  description: "Läden, 店 und лавки"
  labels: {team: shop}
- {name: soon, vip6: fd00:99::36}
- name: spill
  vip: 10.99.0.38
  overflow: {senders: [10.40.0.10/32], only: true}
prefixLists:
- name: blocked
  prefixes: [192.0.2.66/32, 198.51.100.0/24]
- name: office
  prefixes: [192.0.2.0/24, 2001:db8::/32]
  labels: {team: net}
- name: ports-deny
  prefixes: [198.51.100.66/32]
