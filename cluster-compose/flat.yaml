# The flat lab (`make up LAYOUT=flat`): three nodes with one interface each, on one network with their members. There is no BGP.
# A client and the member be4 are behind the router. All hosts keep their offloads and their default route.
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
  labels: {quorumlb.layout: flat}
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

x-member: &member
  <<: *peer
  command: [/opt/lab/member, lan]
  sysctls:
    <<: *ipv6
    net.ipv4.ip_forward: 0
    # The storm selects its distant connections by their DSCP value.
    net.ipv4.tcp_reflect_tos: 1
    # The storm's tunnel interface receives packets of clients whose route is elsewhere.
    net.ipv4.conf.default.rp_filter: 2
    # Direct return: the member has the VIP of pool web2, but must not answer ARP requests for it.
    net.ipv4.conf.all.arp_ignore: 1
    net.ipv4.conf.all.arp_announce: 2

x-lab-bridges: &lab-bridges "qlb-control:qlb-p3:qlb-client"

services:
  n1:
    <<: *node
    container_name: quorumlb-n1
    hostname: n1
    environment: {NODE: n1, NODE_NUMBER: 1, LAYOUT: flat, LBNODE_JAVA_OPTS: *java-options}
    volumes: ["n1:/var/lib/quorumlb", "./.state/access/n1:/etc/quorumlb/access:ro", *start-caches]
    networks:
      control: {ipv4_address: 172.30.0.11, ipv6_address: "fd00:1::11"}
  n2:
    <<: *node
    container_name: quorumlb-n2
    hostname: n2
    environment: {NODE: n2, NODE_NUMBER: 2, LAYOUT: flat, LBNODE_JAVA_OPTS: *java-options}
    volumes: ["n2:/var/lib/quorumlb", "./.state/access/n2:/etc/quorumlb/access:ro", *start-caches]
    networks:
      control: {ipv4_address: 172.30.0.12, ipv6_address: "fd00:1::12"}
  n3:
    <<: *node
    container_name: quorumlb-n3
    hostname: n3
    environment: {NODE: n3, NODE_NUMBER: 3, LAYOUT: flat, LBNODE_JAVA_OPTS: *java-options}
    volumes: ["n3:/var/lib/quorumlb", "./.state/access/n3:/etc/quorumlb/access:ro", *start-caches]
    networks:
      control: {ipv4_address: 172.30.0.13, ipv6_address: "fd00:1::13"}

  router:
    <<: *peer
    container_name: quorumlb-router
    hostname: router
    command: [/opt/lab/router, flat]
    sysctls:
      net.ipv4.ip_forward: 1
      net.ipv6.conf.all.disable_ipv6: 0
      net.ipv6.conf.all.forwarding: 1
    networks:
      control: {ipv4_address: 172.30.0.1, ipv6_address: "fd00:1::1"}
      p3: {ipv4_address: 10.30.0.1, ipv6_address: "fd00:30::1"}
      client: {ipv4_address: 10.40.0.1, ipv6_address: "fd00:40::1"}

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
    networks:
      control: {ipv4_address: 172.30.0.31, ipv6_address: "fd00:1::31"}
  be2:
    <<: *member
    container_name: quorumlb-be2
    hostname: be2
    networks:
      control: {ipv4_address: 172.30.0.32, ipv6_address: "fd00:1::32"}
  be3:
    <<: *member
    container_name: quorumlb-be3
    hostname: be3
    networks:
      control: {ipv4_address: 172.30.0.33, ipv6_address: "fd00:1::33"}
  be4:
    <<: *peer
    container_name: quorumlb-be4
    hostname: be4
    command: [/opt/lab/member, routed]
    sysctls: *ipv6
    networks:
      p3: {ipv4_address: 10.30.0.3, ipv6_address: "fd00:30::3"}

volumes:
  n1:
  n2:
  n3:

networks:
  # The flat network. It has the name and the IPv4 prefix of the BGP lab's control network, so certificates and tools fit both.
  control:
    driver_opts:
      com.docker.network.bridge.name: qlb-control
      com.docker.network.bridge.enable_ip_masquerade: "false"
      com.docker.network.bridge.trusted_host_interfaces: *lab-bridges
    enable_ipv6: true
    ipam:
      config:
        - {subnet: 172.30.0.0/24, gateway: 172.30.0.254}
        - {subnet: "fd00:1::/64", gateway: "fd00:1::ffff"}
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
