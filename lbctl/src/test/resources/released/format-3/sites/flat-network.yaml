# One flat network: nodes, members and VIPs share 192.0.2.0/24, and no router speaks BGP.
segments:
- name: lan
  prefix: 192.0.2.0/24
  router: 192.0.2.1                  # leads to members in other subnets
  gateways: [n1=192.0.2.251, n2=192.0.2.252, n3=192.0.2.253]   # one unused address per node
  sourceAddresses: [n1=192.0.2.241]  # optional: more source ports for n1
pools:
# Source NAT: the members need no change, and see a node's address instead of the client's.
- name: blog
  forwarding: source_nat
  monitor: {type: http, path: /health}
# Direct server return: the members see the client's address. They need the VIP on lo and the listener's port.
- name: video
  forwarding: direct
  monitor: tcp
# Two checks on the same servers: only the primary passes the first one.
- name: db-primary
  forwarding: source_nat
  monitor: {type: http, port: 8008, path: /primary}
- name: db-replicas
  forwarding: source_nat
  follow: db-primary
  port: 5432
  monitor: {type: http, port: 8008, path: /replica}
members:
- {name: blog1, pool: blog, segment: lan, address: 192.0.2.21:8080}
- {name: blog2, pool: blog, segment: lan, address: 198.51.100.22:8080}   # behind the router
- {name: video1, pool: video, segment: lan, address: 192.0.2.31:443}
- {name: video2, pool: video, segment: lan, address: 192.0.2.32:443}
- {name: db1, pool: db-primary, segment: lan, address: 192.0.2.41:5432}
- {name: db2, pool: db-primary, segment: lan, address: 192.0.2.42:5432}
listeners:
# These VIPs lie inside the segment, so one node answers ARP for each.
- {name: blog, vip: 192.0.2.50, port: 80, pool: blog, connectionRate: 2000}
- {name: video, vip: 192.0.2.51, port: 443, pool: video}
- {name: db-write, vip: 192.0.2.52, port: 5432, pool: db-primary}
- {name: db-read, vip: 192.0.2.52, port: 5433, pool: db-replicas}
