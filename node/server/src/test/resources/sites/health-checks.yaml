# What pools can ask of their members, and names as hosts have them.
segments:
- name: p2
  prefix: 10.20.0.0/24
  prefix6: fd00:20::/64
  gateways:
  - {node: n1, address: 10.20.0.251}
pools:
- name: Shop_web
  slots: 256
  monitor:
    type: MONITOR_TYPE_HTTPS
    path: /health
    headers: {Host: shop.example.com, X-Probe: quorumlb}
    expectStatus: 200-299,401
    expectBody: ready
    tlsName: web.example.com
    tlsAuthority: |
      -----BEGIN CERTIFICATE-----
      MIIBkDCCATWgAwIBAgIUQeT4NuG+8YhwlS/0IhiIaibOOLowCgYIKoZIzj0EAwIw
      HDEaMBgGA1UEAwwRRXhhbXBsZSBBdXRob3JpdHkwIBcNMjYxMjIzMjI0MzQ4WhgP
      MjEyNjExMjkyMjQzNDhaMBwxGjAYBgNVBAMMEUV4YW1wbGUgQXV0aG9yaXR5MFkw
      EwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEfWl7M1IX3zq1ZAnRomRANFUSVJYJQ8n9
      Q3kL1yKBFg8bRxULGdtN4lNPnfNLk3aQArit1eUqP81RAmwibDQlhKNTMFEwHQYD
      VR0OBBYEFOfwT1OU7UUoz9rD1FF8tkqLgQknMB8GA1UdIwQYMBaAFOfwT1OU7UUo
      z9rD1FF8tkqLgQknMA8GA1UdEwEB/wQFMAMBAf8wCgYIKoZIzj0EAwIDSQAwRgIh
      AL51IfXL4BR74/lIezmPf9vtr8JtQUFRYxoJoKhhfbGAAiEAw1pmqCswkDJFXu2Y
      I8PxnfVmZC16XxCAGsTAXa5RJFk=
      -----END CERTIFICATE-----
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
- name: cart
  slots: 256
  monitor:
    type: MONITOR_TYPE_GRPC
    service: shop.Cart
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
- name: mail
  slots: 256
  monitor:
    type: MONITOR_TYPE_TLS
    tls: PROBE_TLS_ANY
    intervalMillis: 5000
    timeoutMillis: 1000
    rise: 1
    fall: 2
members:
- {name: web-01.example.com, pool: Shop_web, segment: p2, address: "10.20.0.2:8443", weight: 100}
- {name: web-02.example.com, pool: Shop_web, segment: p2, address: "10.20.0.3:8443", weight: 100}
- {name: cart-01.example.com, pool: cart, segment: p2, address: "10.20.0.2:9090", weight: 100}
- {name: mail-01.example.com, pool: mail, segment: p2, address: "10.20.0.2:993", weight: 100}
listeners:
- {name: Shop_web, vip: 10.99.0.10, protocol: PROTOCOL_TCP, port: 443, pool: Shop_web}
- {name: cart, vip: 10.99.0.10, protocol: PROTOCOL_TCP, port: 9090, pool: cart}
- {name: mail, vip: 10.99.0.10, protocol: PROTOCOL_TCP, port: 993, pool: mail}
