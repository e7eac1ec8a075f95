# shellcheck shell=bash
# Sourced by `guest`. The client is also the router to two tunnel members, and to a host that sends overflow.

add_routed_hosts() {
  local host name
  ip netns exec client sysctl -q net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1
  ip -n client address add fd00:1::1/64 dev eth0 nodad
  ip -n client link add far up type bridge
  ip -n client address add 198.51.100.1/24 dev far
  ip -n client address add fd00:2::1/64 dev far nodad
  for host in far1:21 far2:22 sender:30; do
    name=${host%:*}
    ip netns add "$name"
    ip -n "$name" -batch - << COMMANDS
link add eth0 up type veth peer name $name netns client
link set lo up
address add 198.51.100.${host#*:}/24 dev eth0
address add fd00:2::${host#*:}/64 dev eth0 nodad
route add default via 198.51.100.1
route add ::/0 via fd00:2::1
COMMANDS
    ip -n client link set "$name" master far up
    [[ $name != sender ]] || continue
    ip netns exec "$name" sysctl -q net.ipv4.conf.all.rp_filter=1
    peer "$name" serve "be${name#far}:8082" &
  done
}

# check_tunnel POOL INNER-MTU VIP...
check_tunnel() {
  local -r pool=$1 mtu=$2
  local setup name vip
  setup=$(lbctl --timeout 60s pool member-setup "$pool")
  for name in far1 far2; do
    ip netns exec "$name" sh -c "$setup"
  done
  for vip in "${@:3}"; do
    peer client request "$vip:8082"
    peer client upload "$vip:8082"
    ip -n client route get "$vip" | grep "mtu $mtu"
    peer client datagram "$vip:8082"
  done
}

# check_overflow VIP LINK-SETTINGS...: a Linux tunnel takes the place of the other cluster.
check_overflow() {
  ip -n sender link add overflow up arp off "${@:2}" remote 192.0.2.14
  ip -n sender route add "$1" dev overflow src 198.51.100.30
  peer sender request "$1:8080"
  peer sender upload "$1:8080"
  peer sender datagram "$1:8080"
  ip -n sender link delete overflow
}
