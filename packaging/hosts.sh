# shellcheck shell=bash
# Networks of namespaces, and hosts that boot and reboot in them, for the `test-*` scripts. Source it after machines.sh.
# The caller sets PREFIX (of its namespaces), LOGS and NODES (the hosts' numbers). It defines `plug NUMBER`, which creates a
# host's namespace and interfaces before each boot, and may set more `options` for systemd-nspawn.

readonly REBOOTS=133
CGROUPS=$(findmnt --noheadings --first-only --types cgroup2 --output TARGET) || die "the test hosts need a mounted cgroup2 file system"

inside() { ip netns exec "$PREFIX-$1" "${@:2}"; }
# background LOG HOST COMMAND...: runs COMMAND until the test ends
background() {
  (exec ip netns exec "$PREFIX-$2" "${@:3}") > "$LOGS/$1" 2>&1 9>&- &
  processes+=("$!")
}
processes=()

bridges() { # NAME...: creates the networks
  local bridge
  host wires
  for bridge in "$@"; do
    ip -n "$PREFIX-wires" link add "$bridge" type bridge
    ip -n "$PREFIX-wires" link set "$bridge" up
  done
}

cable() { # BRIDGE HOST INTERFACE: gives a host an unconfigured interface in a network
  # A stopped host's namespace lingers while its last connections time out, and still holds the other end of the veth.
  ip -n "$PREFIX-wires" link del "$2-$3" 2> /dev/null || true
  ip -n "$PREFIX-wires" link add "$2-$3" type veth peer name "$3" netns "$PREFIX-$2"
  ip -n "$PREFIX-wires" link set "$2-$3" master "$1" up
}

attach() { # BRIDGE HOST INTERFACE [ADDRESS...]: like cable, but the interface is configured and computes its checksums
  local -r host=$2 interface=$3
  local address
  cable "$1" "$host" "$interface"
  inside "$host" ethtool -K "$interface" tx off > /dev/null
  ip -n "$PREFIX-$host" link set "$interface" up
  for address in "${@:4}"; do ip -n "$PREFIX-$host" address add "$address" dev "$interface"; done
}

host() { # NAME SYSCTL...: creates a fresh network namespace, as after a boot
  local setting
  ip netns del "$PREFIX-$1" 2> /dev/null || true
  ip netns add "$PREFIX-$1"
  ip -n "$PREFIX-$1" link set lo up
  for setting in ipv6.conf.all.accept_dad=0 ipv6.conf.default.accept_dad=0 ipv6.conf.default.accept_ra=0 "${@:2}"; do
    inside "$1" sysctl -qw "net.$setting"
  done
}

overlay() { # NUMBER ROOT: creates a host's disk from a directory in $ROOTS
  local -r at=$work/n$1
  mkdir -p "$at"/{upper,work,root}
  mount -t overlay -o "lowerdir=$ROOTS/$2,upperdir=$at/upper,workdir=$at/work" none "$at/root"
  echo 'APT::Get::Assume-Yes "true"; APT::Install-Recommends "false";' > "$at/root/etc/apt/apt.conf.d/yes"
}

# A boot starts with a fresh namespace, so the interfaces have their configured names and addresses again.
boot() { # NUMBER
  local -a options=()
  plug "$1"
  # The host's units get cgroups below this one. In a shared tree, one host's systemd would remove those of another.
  mkdir -p "$CGROUPS/$PREFIX-n$1"
  echo "$BASHPID" > "$CGROUPS/$PREFIX-n$1/cgroup.procs"
  # Enter the namespace first, or the container's /sys would show the outer host's interfaces.
  SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 nsenter --net="/run/netns/$PREFIX-n$1" systemd-nspawn --quiet --directory="$work/n$1/root" --machine="$PREFIX-n$1" --register=no --keep-unit \
    --network-namespace-path="/run/netns/$PREFIX-n$1" --capability=CAP_NET_ADMIN,CAP_SYS_MODULE,CAP_IPC_LOCK \
    --bind="$work/tun:/dev/net/tun" "${options[@]}" \
    --console=pipe --boot < /dev/null >> "$LOGS/n$1.console" 2>&1 9>&- &
  echo "$!" > "$work/n$1/pid"
  wait "$!"
}

machine() { # NUMBER: runs a host across reboots until it is powered off
  local status
  while true; do
    status=0
    boot "$1" &
    wait "$!" || status=$? # 'boot || ...' would disable errexit
    ((status == REBOOTS)) && [[ ! -e $work/ending ]] || return "$status"
  done
}

# on NUMBER COMMAND...: runs COMMAND on a host, as root
on() {
  local leader
  leader=$(pgrep -P "$(< "$work/n$1/pid")") || return
  nsenter --target "$leader" --all env -i HOME=/root LC_ALL=C.UTF-8 DEBIAN_FRONTEND=noninteractive \
    PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "${@:2}"
}
started() { [[ $(on "$1" systemctl is-system-running 2> /dev/null) =~ running|degraded ]]; }

await() { # USUAL_SECONDS COMMAND...: the limit is five minutes later, and only ends a hang
  local -r until=$((SECONDS + $1 + 300))
  until "${@:2}" > "$work/awaited" 2>&1; do
    ((SECONDS < until)) || { tail -n 30 "$work/awaited" >&2; die "gave up waiting for: ${*:2}"; }
    pause 0.5
  done
}

clean() {
  local number
  set +e
  trap - EXIT
  trap '' INT TERM
  : > "$work/ending"
  for number in $NODES; do
    on "$number" journalctl --no-pager --output=short-precise --unit='quorumlb-*' > "$LOGS/n$number.journal"
    kill -KILL "$(pgrep -P "$(< "$work/n$number/pid")")" # the container's PID 1, which takes all others with it
  done 2> /dev/null
  kill "${processes[@]}" 2> /dev/null
  wait
  clear_leftovers
}

# Also cleans up after a killed run.
clear_leftovers() {
  local left
  for left in "$ROOTS/$PREFIX".*/n?/root; do umount "$left" 2> /dev/null || true; done
  for left in $(ip netns list | grep -o "^$PREFIX-[^ ]*"); do
    ip netns pids "$left" | xargs -r kill -KILL
    ip netns del "$left"
  done
  find /sys/fs/cgroup/{,*/}"$PREFIX"-n? -depth -type d -delete 2> /dev/null || true
  rm -rf --one-file-system "$ROOTS/$PREFIX".*/
}

# prepare_hosts [PROGRAM[:PACKAGE]...]: installs the tools, and creates $work, which is removed with all hosts at the end
prepare_hosts() {
  mkdir -p "$ROOTS"
  exec 9> "$ROOTS/$PREFIX.lock"
  flock -n 9 || die "another $(basename "$0") is running on this host"
  rm -rf "$LOGS"
  mkdir -p "$LOGS"
  need "$LOGS/tools.log" systemd-nspawn:systemd-container mmdebstrap ip:iproute2 ethtool "$@"
  clear_leftovers
  work=$(mktemp -d "$ROOTS/$PREFIX.XXXXXX")
  mknod -m 0666 "$work/tun" c 10 200 # the mode that udev would set, for a switch that is not root
  trap clean EXIT
  trap 'exit 1' INT TERM
}
