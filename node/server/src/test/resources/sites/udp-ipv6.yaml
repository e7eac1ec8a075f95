# A name service over UDP for clients of IPv6: probed over UDP, clients stay with one member, another pool helps out.
segments:
- name: p2
  prefix6: fd00:20::/64
  gateways:
  - {node: n1, address: "fd00:20::251"}
  - {node: n2, address: "fd00:20::252"}
  - {node: n3, address: "fd00:20::253"}
pools:
- name: dns
  slots: 1024
  minEligible: 2
  monitor:
    type: MONITOR_TYPE_UDP
    payload: cGluZw==  # ping
    expect: cG9uZw==  # pong
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
  guards:
    massFailurePercent: 60
- name: dns-spare
  slots: 256
  monitor:
    type: MONITOR_TYPE_UDP
    payload: cGluZw==  # ping
    expect: cG9uZw==  # pong
    intervalMillis: 1000
    timeoutMillis: 500
    rise: 2
    fall: 3
members:
- {name: be1, pool: dns, segment: p2, address: "[fd00:20::2]:5353", weight: 100}
- {name: be2, pool: dns, segment: p2, address: "[fd00:20::3]:5353", weight: 50}
- {name: be3, pool: dns, segment: p2, address: "[fd00:20::4]:5353", weight: 50, admin: ADMIN_STATE_DRAINED}
- {name: be1, pool: dns-spare, segment: p2, address: "[fd00:20::9]:5353", weight: 1, staticMac: "02:00:0a:14:00:09"}
listeners:
- name: dns
  vip: fd00:99::53
  protocol: PROTOCOL_UDP
  port: 53
  pool: dns
  hash: HASH_FIELDS_SOURCE_ADDRESS
  whenEmpty: EMPTY_POLICY_FALLBACK_POOL
  fallbackPool: dns-spare
