# A UDP service for IPv6 clients: UDP probes, a source-address hash and a fallback pool.
segments:
- name: dns
  prefix6: fd00:45::/64
  gateways:
  - {node: n1, address: "fd00:45::251"}
  - {node: n2, address: "fd00:45::252"}
  - {node: n3, address: "fd00:45::253"}
pools:
- name: dns
  minEligible: 2
  monitor: &ping {type: udp, payloadText: ping, expectText: pong}
  guards: {massFailure: 60%}
- name: dns-spare
  slots: 256
  monitor: *ping
members:
- {name: be1, pool: dns, segment: dns, address: "[fd00:45::2]:5353", weight: 100}
- {name: be2, pool: dns, segment: dns, address: "[fd00:45::3]:5353", weight: 50}
- {name: be3, pool: dns, segment: dns, address: "[fd00:45::4]:5353", weight: 50, admin: drained}
- {name: be1, pool: dns-spare, segment: dns, address: "[fd00:45::9]:5353", weight: 1, staticMac: "02:00:0a:14:00:09"}
listeners:
- name: dns
  vip: fd00:99::53
  protocol: udp
  port: 53
  pool: dns
  hash: source-address
  whenEmpty: pool=dns-spare
