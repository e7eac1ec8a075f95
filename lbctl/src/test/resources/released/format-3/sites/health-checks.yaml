# HTTPS, gRPC and TLS health checks. Members are named after their hosts.
segments:
- name: backend
  prefix: 10.42.0.0/24
  gateways: [n1=10.42.0.251]
pools:
- name: store
  slots: 256
  monitor:
    type: https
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
- name: cart
  slots: 256
  monitor: {type: grpc, service: shop.Cart}
- name: imap
  slots: 256
  monitor: {type: tls, tls: any, interval: 5s, timeout: 1s, rise: 1, fall: 2}
members:
- {name: web-01.example.com, pool: store, segment: backend, address: 10.42.0.2:8443}
- {name: web-02.example.com, pool: store, segment: backend, address: 10.42.0.3:8443}
- {name: cart-01.example.com, pool: cart, segment: backend, address: 10.42.0.2:9090}
- {name: mail-01.example.com, pool: imap, segment: backend, address: 10.42.0.2:993}
listeners:
- {name: store, vip: 10.99.0.22, port: 443, pool: store}
- {name: cart, vip: 10.99.0.22, port: 9090, pool: cart}
- {name: imap, vip: 10.99.0.22, port: 993, pool: imap}
