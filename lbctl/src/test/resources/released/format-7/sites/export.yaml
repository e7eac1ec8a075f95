revision: 4841
segments:
- name: p2
  prefix: 10.20.0.0/24
  prefix6: fd00:20::/64
  router: 10.20.0.1
  gateways:
  - node: n1
    address: 10.20.0.251
  - node: n2
    address: 10.20.0.252
  - node: n3
    address: 10.20.0.253
  - node: n1
    address: fd00:20::251
  - node: n2
    address: fd00:20::252
  - node: n3
    address: fd00:20::253
  sourceAddresses:
  - node: n1
    address: 10.20.0.241
- name: p3
  prefix: 10.30.0.0/24
  prefix6: fd00:30::/64
  gateways:
  - node: n1
    address: 10.30.0.251
  - node: n2
    address: 10.30.0.252
  - node: n3
    address: 10.30.0.253
  - node: n1
    address: fd00:30::251
  - node: n2
    address: fd00:30::252
  - node: n3
    address: fd00:30::253
  labels:
    site: a
pools:
- name: Secure_1.a
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  monitor:
    type: MONITOR_TYPE_HTTPS
    path: /ready
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
    method: HTTP_METHOD_POST
    expectStatus: 200-299,401
    expectBody: ok
    tls: PROBE_TLS_AUTHORITY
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
    headers:
      Authorization: Bearer recorded
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: brief
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  tcpIdleTimeoutMillis: 10000
  udpIdleTimeoutMillis: 10000
  monitor:
    type: MONITOR_TYPE_NONE
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: db
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  forwarding: FORWARDING_SOURCE_NAT
  singlePrimary: true
  healthyStandbys: true
  monitor:
    type: MONITOR_TYPE_NONE
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: deploy
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  forwarding: FORWARDING_SOURCE_NAT
  expectedHealthy: 2
  monitor:
    type: MONITOR_TYPE_NONE
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: direct
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  forwarding: FORWARDING_DIRECT
  monitor:
    type: MONITOR_TYPE_ICMP
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
    address: PROBE_ADDRESS_MEMBER
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: dns
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  minEligible: 2
  monitor:
    type: MONITOR_TYPE_UDP
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
    port: 5353
    payload: cGluZw==
    expect: cGluZw==
  guards:
    massFailurePercent: 60
    movedMaxPercent: 70
    panicPercent: 10
    flapLimit: 5000
    flapReuse: 2000
    flapHalfLifeMillis: 30000
    generationIntervalMillis: 300
    settleMaxMillis: 2000
  labels:
    team: net
- name: dns-tls
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  follow: dns
  port: 8853
  monitor:
    type: MONITOR_TYPE_TLS
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
    tls: PROBE_TLS_ANY
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: exact
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  forwarding: FORWARDING_SOURCE_NAT
  onFailure: ON_FAILURE_DRAIN
  monitor:
    type: MONITOR_TYPE_TCP
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
    port: 8080
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
  service:
    listeners:
    - exact
    - exact.443
- name: far6
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  monitor:
    type: MONITOR_TYPE_TCP
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: few
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  forwarding: FORWARDING_SOURCE_NAT
  balance: BALANCE_METHOD_LEAST_CONNECTIONS
  hostTimeoutMillis: 45000
  pathChecks: false
  monitor:
    type: MONITOR_TYPE_NONE
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: found
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  monitor:
    type: MONITOR_TYPE_NONE
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
  dns:
    name: found.example.test
    port: 6002
    ttlMinMillis: 5000
    ttlMaxMillis: 60000
    holdMillis: 30000
    drainMillis: 3600000
    servers:
    - 172.30.0.254:5354
- name: inner
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  forwarding: FORWARDING_SOURCE_NAT
  singlePrimary: true
  monitor:
    type: MONITOR_TYPE_NONE
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: leased
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  forwarding: FORWARDING_SOURCE_NAT
  singlePrimary: true
  leaseMillis: 10000
  monitor:
    type: MONITOR_TYPE_NONE
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: least
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  forwarding: FORWARDING_SOURCE_NAT
  balance: BALANCE_METHOD_LEAST_CONNECTIONS
  memberMaxConnections: 500
  monitor:
    type: MONITOR_TYPE_NONE
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: open
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  monitor:
    type: MONITOR_TYPE_TCP
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: ports
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  forwarding: FORWARDING_SOURCE_NAT
  onFailure: ON_FAILURE_DRAIN
  logConnections: true
  monitor:
    type: MONITOR_TYPE_TCP
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
  service:
    checkPorts: true
    listeners:
    - ports
    - ports.443
    prefixLists:
    - ports-deny
- name: raw
  algorithm: HASH_ALGORITHM_V1
  slots: 512
  monitor:
    type: MONITOR_TYPE_HTTP
    path: /health?of=printer
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
    port: 631
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
  labels:
    tier: lab
- name: redis
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  monitor:
    type: MONITOR_TYPE_TCP
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
    steps:
    - send AUTH recorded\r\n
    - expect +OK
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: rpc
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  monitor:
    type: MONITOR_TYPE_GRPC
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
    service: shop.Cart
    tls: PROBE_TLS_SYSTEM
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
  labels:
    'n': 46-99
- name: shop
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  monitor:
    type: MONITOR_TYPE_TCP
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
  labels:
    team: shop
- name: snat
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  minEligible: 2
  forwarding: FORWARDING_SOURCE_NAT
  tcpIdleTimeoutMillis: 28800000
  udpIdleTimeoutMillis: 45000
  affinityTimeoutMillis: 300000
  monitor:
    type: MONITOR_TYPE_HTTP
    path: /health
    intervalMillis: 1000
    timeoutMillis: 900
    rise: 2
    fall: 3
    fastIntervalMillis: 200
    weightHeader: X-Weight
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: spare6
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  monitor:
    type: MONITOR_TYPE_UDP
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
    port: 5354
    payload: cXVpZXQ=
    silenceUp: true
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: together
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  forwarding: FORWARDING_SOURCE_NAT
  onFailure: ON_FAILURE_DRAIN
  affinityTimeoutMillis: 300000
  monitor:
    type: MONITOR_TYPE_TCP
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
  service:
    checkPorts: true
    listeners:
    - together
    - together.443
- name: tunnel
  algorithm: HASH_ALGORITHM_V2
  slots: 256
  forwarding: FORWARDING_TUNNEL
  monitor:
    type: MONITOR_TYPE_DNS
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
    dnsName: shop.example.test
    dnsType: A
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
  tunnel:
    type: TUNNEL_TYPE_GRE
    key: 7
    mtu: 1400
- name: web
  algorithm: HASH_ALGORITHM_V1
  slots: 1024
  minEligible: 3
  monitor:
    type: MONITOR_TYPE_HTTP
    path: /health
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 1
    panicPercent: 0
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: web2
  algorithm: HASH_ALGORITHM_V2
  slots: 1024
  minEligible: 2
  monitor:
    type: MONITOR_TYPE_HTTP
    path: /health
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 0
    flapLimit: 0
    flapReuse: 0
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
- name: web6
  algorithm: HASH_ALGORITHM_V2
  slots: 2048
  monitor:
    type: MONITOR_TYPE_HTTP
    path: /health
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
    fastIntervalMillis: 200
  guards:
    massFailurePercent: 50
    movedMaxPercent: 60
    panicPercent: 60
    flapLimit: 4000
    flapReuse: 1500
    flapHalfLifeMillis: 60000
    generationIntervalMillis: 200
    settleMaxMillis: 3000
members:
- name: be1
  pool: brief
  segment: p2
  address: 10.20.0.2:6000
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: be2
  pool: brief
  segment: p3
  address: 10.30.0.2:6000
  weight: 100
  admin: ADMIN_STATE_DRAINED
- name: db1
  pool: db
  segment: p2
  address: 10.20.0.2:8091
  weight: 100
  admin: ADMIN_STATE_ENABLED
  priority: 20
- name: db2
  pool: db
  segment: p2
  address: 10.20.0.3:8091
  weight: 100
  admin: ADMIN_STATE_ENABLED
  priority: 10
- name: a
  pool: deploy
  segment: p2
  address: 10.20.0.2:8092
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: b
  pool: deploy
  segment: p2
  address: 10.20.0.3:8092
  weight: 100
  admin: ADMIN_STATE_DRAINED
- name: c
  pool: deploy
  segment: p2
  address: 10.20.0.2:8093
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: d
  pool: deploy
  segment: p2
  address: 10.20.0.3:8093
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: be3
  pool: direct
  segment: p2
  address: 10.20.0.3:6001
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: be1
  pool: dns
  segment: p2
  address: 10.20.0.2:9053
  weight: 100
  admin: ADMIN_STATE_ENABLED
  labels:
    rack: '7'
- name: be2
  pool: dns
  segment: p3
  address: 10.30.0.2:9053
  weight: 50
  admin: ADMIN_STATE_DRAINED
- name: be3
  pool: dns
  segment: p2
  address: 10.20.0.3:9053
  weight: 300
  admin: ADMIN_STATE_ENABLED
  labels:
    note: a b=c
    rack: '8'
- name: a
  pool: exact
  segment: p2
  address: 10.20.0.8:80
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: far
  pool: far6
  segment: p2
  address: '[fd00:20::9]:80'
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: a
  pool: few
  segment: p3
  address: 10.30.0.2:8090
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: b
  pool: few
  segment: p3
  address: 10.30.0.3:8090
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: db1
  pool: inner
  segment: p2
  address: 10.20.0.3:8100
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: db1
  pool: leased
  segment: p2
  address: 10.20.0.2:8100
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: large
  pool: least
  segment: p2
  address: 10.20.0.3:8090
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: late
  pool: least
  segment: p2
  address: 10.20.0.2:8094
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: small
  pool: least
  segment: p2
  address: 10.20.0.2:8090
  weight: 100
  admin: ADMIN_STATE_ENABLED
  maxConnections: 10
- name: a
  pool: open
  segment: p2
  address: 10.20.0.2:6003
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: b
  pool: open
  segment: p2
  address: 10.20.0.3:6003
  weight: 100
  admin: ADMIN_STATE_DRAINED
- name: a
  pool: ports
  segment: p2
  address: 10.20.0.2:8095
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: printer
  pool: raw
  segment: p2
  address: 10.20.0.9:9100
  weight: 100
  admin: ADMIN_STATE_ENABLED
  staticMac: 02:00:0a:14:00:0a
- name: be1
  pool: snat
  segment: p2
  address: 10.20.0.2:8080
  weight: 70
  admin: ADMIN_STATE_ENABLED
  labels:
    rack: '9'
- name: be3
  pool: snat
  segment: p2
  address: 10.20.0.3:8080
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: be1
  pool: spare6
  segment: p2
  address: '[fd00:20::2]:9054'
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: be2
  pool: spare6
  segment: p3
  address: '[fd00:30::2]:9054'
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: a
  pool: together
  segment: p2
  address: 10.20.0.2:8101
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: be1
  pool: web
  segment: p2
  address: 10.20.0.2:8080
  weight: 9
  admin: ADMIN_STATE_ENABLED
- name: be2
  pool: web
  segment: p3
  address: 10.30.0.2:8080
  weight: 1
  admin: ADMIN_STATE_ENABLED
- name: be3
  pool: web
  segment: p2
  address: 10.20.0.3:8080
  weight: 1
  admin: ADMIN_STATE_ENABLED
- name: be4
  pool: web
  segment: p3
  address: 10.30.0.3:8080
  weight: 1
  admin: ADMIN_STATE_ENABLED
- name: be1
  pool: web2
  segment: p2
  address: 10.20.0.2:8081
  weight: 500
  admin: ADMIN_STATE_ENABLED
- name: be2
  pool: web2
  segment: p3
  address: 10.30.0.2:8081
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: be4
  pool: web2
  segment: p3
  address: 10.30.0.3:8081
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: be1
  pool: web6
  segment: p2
  address: '[fd00:20::2]:8080'
  weight: 1
  admin: ADMIN_STATE_ENABLED
- name: be2
  pool: web6
  segment: p3
  address: '[fd00:30::2]:8080'
  weight: 1
  admin: ADMIN_STATE_ENABLED
- name: be3
  pool: web6
  segment: p2
  address: '[fd00:20::3]:8080'
  weight: 100
  admin: ADMIN_STATE_ENABLED
- name: be4
  pool: web6
  segment: p3
  address: '[fd00:30::3]:8080'
  weight: 1
  admin: ADMIN_STATE_DRAINED
listeners:
- name: all-tcp
  vip: fd00:99::34
  protocol: PROTOCOL_TCP
  pool: far6
  allPorts: true
  hash: HASH_FIELDS_SOURCE_ADDRESS
- name: any
  vip: 10.99.0.33
  protocol: PROTOCOL_ANY
  pool: raw
  hash: HASH_FIELDS_ADDRESSES
  whenEmpty: EMPTY_POLICY_WITHDRAW
  labels:
    tier: lab
- name: brief
  vip: 10.99.0.37
  protocol: PROTOCOL_UDP
  port: 6000
  pool: brief
  hash: HASH_FIELDS_SOURCE_ADDRESS
  fragments: true
- name: db
  vip: 10.99.0.41
  protocol: PROTOCOL_TCP
  port: 80
  pool: db
  hash: HASH_FIELDS_FIVE_TUPLE
- name: exact
  vip: 10.99.0.43
  protocol: PROTOCOL_TCP
  port: 80
  pool: exact
  memberPort: 80
  hash: HASH_FIELDS_FIVE_TUPLE
- name: exact.443
  vip: 10.99.0.43
  protocol: PROTOCOL_TCP
  port: 443
  pool: exact
  memberPort: 443
  hash: HASH_FIELDS_FIVE_TUPLE
- name: few
  vip: 10.99.0.44
  protocol: PROTOCOL_TCP
  port: 80
  pool: few
  hash: HASH_FIELDS_FIVE_TUPLE
- name: inner
  vip: 10.99.0.42
  protocol: PROTOCOL_UDP
  port: 8105
  pool: inner
  hash: HASH_FIELDS_FIVE_TUPLE
- name: leased
  vip: 10.99.0.42
  protocol: PROTOCOL_UDP
  port: 8100
  pool: leased
  portLast: 8109
  hash: HASH_FIELDS_FIVE_TUPLE
- name: least
  vip: 10.99.0.40
  protocol: PROTOCOL_TCP
  port: 80
  pool: least
  hash: HASH_FIELDS_FIVE_TUPLE
- name: names
  vip: 10.99.0.32
  protocol: PROTOCOL_UDP
  port: 53
  pool: dns
  memberPort: 9053
  hash: HASH_FIELDS_FIVE_TUPLE
  affinity: AFFINITY_REMEMBERED
  whenEmpty: EMPTY_POLICY_FAIL_OPEN
- name: names6
  vip: fd00:99::30
  protocol: PROTOCOL_UDP
  port: 53
  pool: spare6
  loadBalancer: shop
  hash: HASH_FIELDS_FIVE_TUPLE
  whenEmpty: EMPTY_POLICY_FALLBACK_POOL
  fallbackPool: web6
- name: open
  vip: 10.99.0.46
  protocol: PROTOCOL_TCP
  port: 80
  pool: open
  hash: HASH_FIELDS_FIVE_TUPLE
  whenEmpty: EMPTY_POLICY_FAIL_OPEN
- name: owned
  vip: 10.20.0.50
  protocol: PROTOCOL_TCP
  port: 80
  pool: snat
  hash: HASH_FIELDS_FIVE_TUPLE
  maxNewConnectionsPerSecond: 1000
  allowList: office
  denyList: blocked
  maxNewConnectionsPerSecondPerClient: 20
- name: ports
  vip: 10.20.0.51
  protocol: PROTOCOL_TCP
  port: 80
  pool: ports
  memberPort: 8095
  hash: HASH_FIELDS_FIVE_TUPLE
  denyList: ports-deny
  preferredNodes:
  - n2
  - n1
- name: ports.443
  vip: 10.20.0.51
  protocol: PROTOCOL_TCP
  port: 443
  pool: ports
  memberPort: 8096
  hash: HASH_FIELDS_FIVE_TUPLE
  denyList: ports-deny
  preferredNodes:
  - n2
  - n1
- name: range
  vip: 10.99.0.30
  protocol: PROTOCOL_TCP
  port: 7000
  pool: dns
  portLast: 7999
  loadBalancer: shop
  hash: HASH_FIELDS_SOURCE_ADDRESS
  whenEmpty: EMPTY_POLICY_REJECT
  labels:
    tier: edge
- name: sticky
  vip: 10.99.0.35
  protocol: PROTOCOL_UDP
  port: 5060
  pool: dns
  memberPort: 5060
  hash: HASH_FIELDS_FIVE_TUPLE
  affinity: AFFINITY_REMEMBERED
- name: together
  vip: 10.99.0.45
  protocol: PROTOCOL_TCP
  port: 80
  pool: together
  memberPort: 8101
  hash: HASH_FIELDS_FIVE_TUPLE
- name: together.443
  vip: 10.99.0.45
  protocol: PROTOCOL_TCP
  port: 443
  pool: together
  memberPort: 8102
  hash: HASH_FIELDS_FIVE_TUPLE
- name: web-http
  vip: 10.99.0.10
  protocol: PROTOCOL_TCP
  port: 80
  pool: web
  hash: HASH_FIELDS_FIVE_TUPLE
- name: web2-dns
  vip: 10.99.0.11
  protocol: PROTOCOL_UDP
  port: 53
  pool: web2
  memberPort: 5353
  hash: HASH_FIELDS_FIVE_TUPLE
- name: web2-http
  vip: 10.99.0.11
  protocol: PROTOCOL_TCP
  port: 80
  pool: web2
  hash: HASH_FIELDS_SOURCE_ADDRESS
  whenEmpty: EMPTY_POLICY_REJECT
- name: web6-dns
  vip: fd00:99::10
  protocol: PROTOCOL_UDP
  port: 53
  pool: web6
  memberPort: 5353
  hash: HASH_FIELDS_FIVE_TUPLE
- name: web6-http
  vip: fd00:99::10
  protocol: PROTOCOL_TCP
  port: 80
  pool: web6
  hash: HASH_FIELDS_FIVE_TUPLE
loadBalancers:
- name: shop
  vip: 10.99.0.30
  vip6: fd00:99::30
  state: LOAD_BALANCER_STATE_ENABLED
  description: Läden, 店 und лавки
  labels:
    team: shop
- name: soon
  vip6: fd00:99::36
  state: LOAD_BALANCER_STATE_DISABLED
- name: spill
  vip: 10.99.0.38
  state: LOAD_BALANCER_STATE_ENABLED
  overflow:
    only: true
    senders:
    - 10.40.0.10/32
prefixLists:
- name: blocked
  prefixes:
  - 192.0.2.66/32
  - 198.51.100.0/24
- name: office
  prefixes:
  - 192.0.2.0/24
  - 2001:db8::/32
  labels:
    team: net
- name: ports-deny
  prefixes:
  - 198.51.100.66/32
