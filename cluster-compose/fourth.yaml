# An unconfigured fourth host in the lab's networks: QUORUMLB_OVERRIDES=fourth cluster-compose/compose up -d --no-deps n4
# `lbctl node add n4 --address 172.30.0.14` then prints the commands to run on it.
services:
  n4:
    extends: {file: compose.yaml, service: n1}
    container_name: quorumlb-n4
    hostname: n4
    environment: {NODE: n4, NODE_NUMBER: 4, JOINS: 1}
    # Anonymous volumes instead of n1's. They are removed with the container.
    volumes: [/var/lib/quorumlb, /etc/quorumlb/access]
    networks:
      control: {ipv4_address: 172.30.0.14}
      uplink: {ipv4_address: 10.10.0.14, ipv6_address: "fd00:10::14"}
      p2: {ipv4_address: 10.20.0.14, ipv6_address: "fd00:20::14"}
      p3: {ipv4_address: 10.30.0.14, ipv6_address: "fd00:30::14"}
