# The routed lab (`make up LAYOUT=routed`): three racks with no common bridge. Each has a leaf router, one node with one interface,
# and members. The client and this host are behind the spine. All hosts keep their offloads.
# The top of compose.yaml explains the options of the Docker networks.
name: quorumlb

x-start-caches: &start-caches ./.state/start-caches:/var/cache/quorumlb:ro

x-ipv6: &ipv6
  net.ipv6.conf.all.disable_ipv6: 0
  net.ipv6.conf.default.accept_ra: 0

x-java-options: &java-options "${LBNODE_JAVA_OPTS:-}"

x-node: &node
  image: quorumlb/node
  pull_policy: never
  labels: {quorumlb.layout: routed}
  cap_add: [NET_ADMIN, NET_RAW, SYS_NICE, SYS_PTRACE] # the last is for node/enlarge-buffers
  devices: [/dev/net/tun]
  tmpfs: [/run, /var/log]
  stop_grace_period: 20s
  sysctls:
    <<: *ipv6
    net.ipv4.ip_forward: 0

x-peer: &peer
  image: quorumlb/peer
  pull_policy: never
  init: true
  cap_add: [NET_ADMIN, NET_RAW]
  tmpfs: [/run]
  stop_grace_period: 2s

x-router: &router
  <<: *peer
  # A real router has its own CPU. Busy nodes must not starve its BFD sessions.
  cpu_shares: 8192
  sysctls:
    net.ipv4.ip_forward: 1
    net.ipv6.conf.all.disable_ipv6: 0
    net.ipv6.conf.all.forwarding: 1
    # ECMP hashes addresses, protocol and ports (0x37). Policy 1 would take the sender's random socket hash, which a veth keeps.
    net.ipv4.fib_multipath_hash_policy: 3
    net.ipv4.fib_multipath_hash_fields: 55
    net.ipv6.fib_multipath_hash_policy: 3
    net.ipv6.fib_multipath_hash_fields: 55

x-member: &member
  <<: *peer
  sysctls:
    <<: *ipv6
    net.ipv4.ip_forward: 0
    # The storm selects its distant connections by their DSCP value.
    net.ipv4.tcp_reflect_tos: 1
    # A tunnel interface receives packets of clients whose route is elsewhere.
    net.ipv4.conf.default.rp_filter: 2

x-bridge: &bridge
  com.docker.network.bridge.enable_ip_masquerade: "false"
  com.docker.network.bridge.inhibit_ipv4: "true"
  com.docker.network.bridge.trusted_host_interfaces: &lab-bridges
    "qlb-control:qlb-client:qlb-link1:qlb-link2:qlb-link3:qlb-rack1:qlb-rack2:qlb-rack3"

services:
  n1:
    <<: *node
    container_name: quorumlb-n1
    hostname: n1
    environment: {NODE: n1, NODE_NUMBER: 1, LAYOUT: routed, LBNODE_JAVA_OPTS: *java-options}
    volumes: ["n1:/var/lib/quorumlb", "./.state/access/n1:/etc/quorumlb/access:ro", *start-caches]
    networks:
      rack1: {ipv4_address: 172.30.1.11, ipv6_address: "fd00:1:1::11"}
  n2:
    <<: *node
    container_name: quorumlb-n2
    hostname: n2
    environment: {NODE: n2, NODE_NUMBER: 2, LAYOUT: routed, LBNODE_JAVA_OPTS: *java-options}
    volumes: ["n2:/var/lib/quorumlb", "./.state/access/n2:/etc/quorumlb/access:ro", *start-caches]
    networks:
      rack2: {ipv4_address: 172.30.2.12, ipv6_address: "fd00:1:2::12"}
  n3:
    <<: *node
    container_name: quorumlb-n3
    hostname: n3
    environment: {NODE: n3, NODE_NUMBER: 3, LAYOUT: routed, LBNODE_JAVA_OPTS: *java-options}
    volumes: ["n3:/var/lib/quorumlb", "./.state/access/n3:/etc/quorumlb/access:ro", *start-caches]
    networks:
      rack3: {ipv4_address: 172.30.3.13, ipv6_address: "fd00:1:3::13"}

  spine:
    <<: *router
    container_name: quorumlb-spine
    hostname: spine
    command: [/opt/lab/router, spine]
    networks:
      control: {ipv4_address: 172.30.0.1}
      client: {ipv4_address: 10.40.0.1, ipv6_address: "fd00:40::1"}
      link1: {ipv4_address: 10.10.1.1, ipv6_address: "fd00:10:1::1"}
      link2: {ipv4_address: 10.10.2.1, ipv6_address: "fd00:10:2::1"}
      link3: {ipv4_address: 10.10.3.1, ipv6_address: "fd00:10:3::1"}
  leaf1:
    <<: *router
    container_name: quorumlb-leaf1
    hostname: leaf1
    command: [/opt/lab/router, leaf1]
    networks:
      link1: {ipv4_address: 10.10.1.2, ipv6_address: "fd00:10:1::2"}
      rack1: {ipv4_address: 172.30.1.1, ipv6_address: "fd00:1:1::1"}
  leaf2:
    <<: *router
    container_name: quorumlb-leaf2
    hostname: leaf2
    command: [/opt/lab/router, leaf2]
    networks:
      link2: {ipv4_address: 10.10.2.2, ipv6_address: "fd00:10:2::2"}
      rack2: {ipv4_address: 172.30.2.1, ipv6_address: "fd00:1:2::1"}
  leaf3:
    <<: *router
    container_name: quorumlb-leaf3
    hostname: leaf3
    command: [/opt/lab/router, leaf3]
    networks:
      link3: {ipv4_address: 10.10.3.2, ipv6_address: "fd00:10:3::2"}
      rack3: {ipv4_address: 172.30.3.1, ipv6_address: "fd00:1:3::1"}

  client:
    <<: *peer
    container_name: quorumlb-client
    hostname: client
    command: [/opt/lab/client, flat]
    sysctls: *ipv6
    networks:
      client: {ipv4_address: 10.40.0.10, ipv6_address: "fd00:40::10"}

  be1:
    <<: *member
    container_name: quorumlb-be1
    hostname: be1
    command: [/opt/lab/member, rack1]
    networks:
      rack1: {ipv4_address: 172.30.1.31, ipv6_address: "fd00:1:1::31"}
  be2:
    <<: *member
    container_name: quorumlb-be2
    hostname: be2
    command: [/opt/lab/member, rack2]
    networks:
      rack2: {ipv4_address: 172.30.2.32, ipv6_address: "fd00:1:2::32"}
  be3:
    <<: *member
    container_name: quorumlb-be3
    hostname: be3
    command: [/opt/lab/member, rack3]
    networks:
      rack3: {ipv4_address: 172.30.3.33, ipv6_address: "fd00:1:3::33"}
  be4:
    <<: *member
    container_name: quorumlb-be4
    hostname: be4
    command: [/opt/lab/member, rack1]
    networks:
      rack1: {ipv4_address: 172.30.1.34, ipv6_address: "fd00:1:1::34"}

volumes:
  n1:
  n2:
  n3:

networks:
  # Only this host and the spine are here. `up` routes the racks through the spine, so that the host reaches the nodes' API ports.
  control:
    driver_opts:
      com.docker.network.bridge.name: qlb-control
      com.docker.network.bridge.enable_ip_masquerade: "false"
      com.docker.network.bridge.trusted_host_interfaces: *lab-bridges
    ipam: {config: [{subnet: 172.30.0.0/24, gateway: 172.30.0.254}]}
  client:
    driver_opts: {<<: *bridge, com.docker.network.bridge.name: qlb-client}
    enable_ipv6: true
    ipam: {config: [{subnet: 10.40.0.0/24, gateway: 10.40.0.254}, {subnet: "fd00:40::/64", gateway: "fd00:40::ffff"}]}
  link1:
    driver_opts: {<<: *bridge, com.docker.network.bridge.name: qlb-link1}
    enable_ipv6: true
    ipam: {config: [{subnet: 10.10.1.0/24, gateway: 10.10.1.254}, {subnet: "fd00:10:1::/64", gateway: "fd00:10:1::ffff"}]}
  link2:
    driver_opts: {<<: *bridge, com.docker.network.bridge.name: qlb-link2}
    enable_ipv6: true
    ipam: {config: [{subnet: 10.10.2.0/24, gateway: 10.10.2.254}, {subnet: "fd00:10:2::/64", gateway: "fd00:10:2::ffff"}]}
  link3:
    driver_opts: {<<: *bridge, com.docker.network.bridge.name: qlb-link3}
    enable_ipv6: true
    ipam: {config: [{subnet: 10.10.3.0/24, gateway: 10.10.3.254}, {subnet: "fd00:10:3::/64", gateway: "fd00:10:3::ffff"}]}
  rack1:
    driver_opts: {<<: *bridge, com.docker.network.bridge.name: qlb-rack1}
    enable_ipv6: true
    ipam: {config: [{subnet: 172.30.1.0/24, gateway: 172.30.1.254}, {subnet: "fd00:1:1::/64", gateway: "fd00:1:1::ffff"}]}
  rack2:
    driver_opts: {<<: *bridge, com.docker.network.bridge.name: qlb-rack2}
    enable_ipv6: true
    ipam: {config: [{subnet: 172.30.2.0/24, gateway: 172.30.2.254}, {subnet: "fd00:1:2::/64", gateway: "fd00:1:2::ffff"}]}
  rack3:
    driver_opts: {<<: *bridge, com.docker.network.bridge.name: qlb-rack3}
    enable_ipv6: true
    ipam: {config: [{subnet: 172.30.3.0/24, gateway: 172.30.3.254}, {subnet: "fd00:1:3::/64", gateway: "fd00:1:3::ffff"}]}
