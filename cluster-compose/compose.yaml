# The lab: three nodes, an ECMP router, a client and four members in two segments.
#
# Data networks have no host IPv4 address and no masquerading, because a masquerading or internal Docker network rewrites or
# drops packets that carry a client's address. Docker's default gateway is parked at .254 to leave .1 free. For IPv6 the host
# holds it, at ::ffff, and containers delete their route to it.
# If bridged frames pass through iptables, Docker 28.2 and newer drop packets for a container on another bridge, which here
# is every request. trusted_host_interfaces allows them; older engines ignore that option.
# Images are built by `cluster-compose/images`; nothing is pulled.
name: quorumlb

x-start-caches: &start-caches ./.state/start-caches:/var/cache/quorumlb:ro

x-java-options: &java-options "${LBNODE_JAVA_OPTS:-}"

x-node: &node
  image: quorumlb/node
  pull_policy: never
  cap_add: [NET_ADMIN, NET_RAW, SYS_NICE, SYS_PTRACE] # the last is for node/enlarge-buffers
  devices: [/dev/net/tun]
  tmpfs: [/run, /var/log]
  stop_grace_period: 20s
  sysctls: &node-sysctls
    net.ipv4.ip_forward: 0
    net.ipv4.conf.all.arp_ignore: 1
    net.ipv4.conf.all.arp_announce: 2
    # All addresses are static: no router advertisements and no duplicate address detection.
    net.ipv6.conf.all.disable_ipv6: 0
    net.ipv6.conf.default.disable_ipv6: 0
    net.ipv6.conf.all.forwarding: 0
    net.ipv6.conf.all.accept_dad: 0
    net.ipv6.conf.default.accept_dad: 0
    net.ipv6.conf.default.accept_ra: 0

x-peer: &peer
  image: quorumlb/peer
  pull_policy: never
  init: true
  cap_add: [NET_ADMIN, NET_RAW]
  tmpfs: [/run]
  stop_grace_period: 2s

x-lab-bridges: &lab-bridges "qlb-uplink:qlb-p2:qlb-p3:qlb-client"

x-member-sysctls: &member-sysctls
  # The storm selects its distant connections by their DSCP value.
  net.ipv4.tcp_reflect_tos: 1
  net.ipv4.ip_forward: 0
  # The storm's tunnel interface receives packets of clients whose route is elsewhere.
  net.ipv4.conf.default.rp_filter: 2
  # Direct return: a member that has a VIP must not use it in ARP.
  net.ipv4.conf.all.arp_ignore: 1
  net.ipv4.conf.all.arp_announce: 2
  net.ipv4.fib_multipath_use_neigh: 1
  net.ipv4.fib_multipath_hash_policy: 1
  net.ipv6.conf.all.disable_ipv6: 0
  net.ipv6.conf.default.accept_ra: 0
  net.ipv6.fib_multipath_hash_policy: 1

services:
  n1:
    <<: *node
    container_name: quorumlb-n1
    hostname: n1
    environment: {NODE: n1, NODE_NUMBER: 1, PEER_TLS: "${QUORUMLB_PEER_TLS:-require}", LBNODE_JAVA_OPTS: *java-options}
    volumes: ["n1:/var/lib/quorumlb", "./.state/access/n1:/etc/quorumlb/access:ro", *start-caches]
    networks:
      control: {ipv4_address: 172.30.0.11}
      uplink: {ipv4_address: 10.10.0.11, ipv6_address: "fd00:10::11"}
      p2: {ipv4_address: 10.20.0.11, ipv6_address: "fd00:20::11"}
      p3: {ipv4_address: 10.30.0.11, ipv6_address: "fd00:30::11"}
  n2:
    <<: *node
    container_name: quorumlb-n2
    hostname: n2
    environment: {NODE: n2, NODE_NUMBER: 2, PEER_TLS: "${QUORUMLB_PEER_TLS:-require}", LBNODE_JAVA_OPTS: *java-options}
    volumes: ["n2:/var/lib/quorumlb", "./.state/access/n2:/etc/quorumlb/access:ro", *start-caches]
    networks:
      control: {ipv4_address: 172.30.0.12}
      uplink: {ipv4_address: 10.10.0.12, ipv6_address: "fd00:10::12"}
      p2: {ipv4_address: 10.20.0.12, ipv6_address: "fd00:20::12"}
      p3: {ipv4_address: 10.30.0.12, ipv6_address: "fd00:30::12"}
  n3:
    <<: *node
    container_name: quorumlb-n3
    hostname: n3
    environment: {NODE: n3, NODE_NUMBER: 3, PEER_TLS: "${QUORUMLB_PEER_TLS:-require}", LBNODE_JAVA_OPTS: *java-options}
    volumes: ["n3:/var/lib/quorumlb", "./.state/access/n3:/etc/quorumlb/access:ro", *start-caches]
    networks:
      control: {ipv4_address: 172.30.0.13}
      uplink: {ipv4_address: 10.10.0.13, ipv6_address: "fd00:10::13"}
      p2: {ipv4_address: 10.20.0.13, ipv6_address: "fd00:20::13"}
      p3: {ipv4_address: 10.30.0.13, ipv6_address: "fd00:30::13"}

  router:
    <<: *peer
    container_name: quorumlb-router
    hostname: router
    command: [/opt/lab/router]
    # A real router has its own CPU. Busy nodes must not starve its BFD sessions.
    cpu_shares: 8192
    sysctls:
      net.ipv4.ip_forward: 1
      net.ipv4.fib_multipath_hash_policy: 1
      net.ipv6.conf.all.disable_ipv6: 0
      net.ipv6.conf.all.forwarding: 1
      net.ipv6.fib_multipath_hash_policy: 1
    networks:
      uplink: {ipv4_address: 10.10.0.1, ipv6_address: "fd00:10::1"}
      client: {ipv4_address: 10.40.0.1, ipv6_address: "fd00:40::1"}

  client:
    <<: *peer
    container_name: quorumlb-client
    hostname: client
    command: [/opt/lab/client]
    sysctls: {net.ipv6.conf.all.disable_ipv6: 0, net.ipv6.conf.default.accept_ra: 0}
    networks:
      client: {ipv4_address: 10.40.0.10, ipv6_address: "fd00:40::10"}

  be1:
    <<: *peer
    container_name: quorumlb-be1
    hostname: be1
    command: [/opt/lab/member, p2]
    sysctls: *member-sysctls
    networks:
      p2: {ipv4_address: 10.20.0.2, ipv6_address: "fd00:20::2"}
  be2:
    <<: *peer
    container_name: quorumlb-be2
    hostname: be2
    command: [/opt/lab/member, p3]
    sysctls: *member-sysctls
    networks:
      p3: {ipv4_address: 10.30.0.2, ipv6_address: "fd00:30::2"}
  be3:
    <<: *peer
    container_name: quorumlb-be3
    hostname: be3
    command: [/opt/lab/member, p2]
    sysctls: *member-sysctls
    networks:
      p2: {ipv4_address: 10.20.0.3, ipv6_address: "fd00:20::3"}
  be4:
    <<: *peer
    container_name: quorumlb-be4
    hostname: be4
    command: [/opt/lab/member, p3]
    sysctls: *member-sysctls
    networks:
      p3: {ipv4_address: 10.30.0.3, ipv6_address: "fd00:30::3"}

volumes:
  n1:
  n2:
  n3:

networks:
  # The host has an address here, so that it reaches the nodes' API ports.
  control:
    driver_opts:
      com.docker.network.bridge.name: qlb-control
      com.docker.network.bridge.enable_ip_masquerade: "false"
    ipam: {config: [{subnet: 172.30.0.0/24, gateway: 172.30.0.254}]}
  uplink:
    driver_opts:
      com.docker.network.bridge.name: qlb-uplink
      com.docker.network.bridge.enable_ip_masquerade: "false"
      com.docker.network.bridge.inhibit_ipv4: "true"
      com.docker.network.bridge.trusted_host_interfaces: *lab-bridges
    enable_ipv6: true
    ipam:
      config:
        - {subnet: 10.10.0.0/24, gateway: 10.10.0.254}
        - {subnet: "fd00:10::/64", gateway: "fd00:10::ffff"}
  p2:
    driver_opts:
      com.docker.network.bridge.name: qlb-p2
      com.docker.network.bridge.enable_ip_masquerade: "false"
      com.docker.network.bridge.inhibit_ipv4: "true"
      com.docker.network.bridge.trusted_host_interfaces: *lab-bridges
    enable_ipv6: true
    ipam:
      config:
        - {subnet: 10.20.0.0/24, gateway: 10.20.0.254}
        - {subnet: "fd00:20::/64", gateway: "fd00:20::ffff"}
  p3:
    driver_opts:
      com.docker.network.bridge.name: qlb-p3
      com.docker.network.bridge.enable_ip_masquerade: "false"
      com.docker.network.bridge.inhibit_ipv4: "true"
      com.docker.network.bridge.trusted_host_interfaces: *lab-bridges
    enable_ipv6: true
    ipam:
      config:
        - {subnet: 10.30.0.0/24, gateway: 10.30.0.254}
        - {subnet: "fd00:30::/64", gateway: "fd00:30::ffff"}
  client:
    driver_opts:
      com.docker.network.bridge.name: qlb-client
      com.docker.network.bridge.enable_ip_masquerade: "false"
      com.docker.network.bridge.inhibit_ipv4: "true"
      com.docker.network.bridge.trusted_host_interfaces: *lab-bridges
    enable_ipv6: true
    ipam:
      config:
        - {subnet: 10.40.0.0/24, gateway: 10.40.0.254}
        - {subnet: "fd00:40::/64", gateway: "fd00:40::ffff"}
