# shellcheck shell=bash
# Helpers for the fault scripts. Source this file; do not run it. Each fault prints its action and the expected reaction,
# reverts itself on exit (also on Ctrl-C, TERM or an error), and then prints the commands that show the result.

CHAOS=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
FAULT=$(basename "$0")
HELD_SECONDS=30

usage() { echo "usage: $FAULT $*" >&2; exit 64; }
die() { echo "$FAULT: $*" >&2; exit 1; }

case ${1:-} in
  -h | --help | help)
    sed -n '2,/^[^#]/s/^# //p' "$0"
    exit
    ;;
esac

# target KIND TEXT: sets `name` to the lab node or member that TEXT names (KIND is node, member, or host for either).
# The kinds balancer and port are node and host, plus the keepalived hosts k1 to k6 of bench-vip.
# Exits unless its container is running. TEXT is case-insensitive and may be the container's name.
target() {
  local kind=$1 state
  name=${2,,}
  name=${name#quorumlb-}
  case $kind:$name in
    node:n[123] | member:be[1234] | host:n[123] | host:be[1234]) ;;
    balancer:n[123] | balancer:k[1-6] | port:n[123] | port:k[1-6] | port:be[1234]) ;;
    node:* | balancer:*) die "node is '$2', must be n1 to n3" ;;
    member:*) die "member is '$2', must be be1 to be4" ;;
    *) die "'$2' is neither a node (n1 to n3) nor a member (be1 to be4)" ;;
  esac
  state=$(docker inspect -f '{{.State.Status}}' "quorumlb-$name" 2> /dev/null) || true
  case $state in
    running) ;;
    paused) die "$name is paused; resume it first: docker unpause quorumlb-$name" ;;
    *) die "container quorumlb-$name is not running; start the lab: make up" ;;
  esac
}

layout_is() { [[ $(docker inspect -f '{{index .Config.Labels "quorumlb.layout"}}' quorumlb-n1) == "$1" ]]; }
is_flat() { layout_is flat; }
is_routed() { layout_is routed; }
# Succeeds if n3 is a witness.
has_witness() { [[ -n $(docker inspect -f '{{index .Config.Labels "quorumlb.witness"}}' quorumlb-n1) ]]; }
# by_layout BGP FLAT [ROUTED]: prints the text for the lab's layout. ROUTED defaults to BGP.
by_layout() { if is_flat; then echo "$2"; elif is_routed; then echo "${3:-$1}"; else echo "$1"; fi; }
# address_of NODE: prints its cluster address.
address_of() { if is_routed; then echo "172.30.${1#n}.1${1#n}"; else echo "172.30.0.1${1#n}"; fi; }
# router_of NODE: prints the host that is its next hop.
router_of() { by_layout router router "leaf${1#n}"; }
# listener POOL: prints the address and port of the TCP listener of pool web or web2.
listener() {
  if [[ $1 == web ]]; then by_layout 10.99.0.10:80 172.30.0.50:80; else by_layout 10.99.0.11:80 172.30.0.51:8081 10.99.0.11:8081; fi
}

# target_rack TEXT: sets `rack` to the rack that TEXT names, `name` to its node, and `rack_hosts` to its leaf, node and members.
# shellcheck disable=SC2034 # used by the fault scripts
target_rack() {
  rack=${1,,}
  [[ $rack == rack[123] ]] || die "rack is '$1', must be rack1 to rack3"
  local -r number=${rack#rack}
  target node "n$number"
  is_routed || die "only the routed layout has racks; recreate the lab: make down up LAYOUT=routed"
  rack_hosts=("leaf$number" "$name" "be$number")
  ((number != 1)) || rack_hosts+=(be4)
}

# host_links HOST: prints this host's ends of a container's links.
host_links() {
  local index
  for index in $(docker exec "quorumlb-$1" bash -c 'cat /sys/class/net/{eth,x-}*/iflink 2> /dev/null' || true); do
    ip -o link show | awk -F'[:@ ]+' -v wanted="$index" '$1 == wanted { print $2 }'
  done
}
# set_links up|down LINK...
set_links() { for link in "${@:2}"; do ip link set dev "$link" "$1"; done; }

# seconds TEXT: sets `held` to the fault's duration and `lasting` to its description. Accepts 20, 20s or 2m; the default is 30 s.
# shellcheck disable=SC2034 # used by the fault scripts
seconds() {
  held=${1:-$HELD_SECONDS}
  lasting="until Ctrl-C"
  [[ $held != infinity || -n ${1:-} ]] || return 0
  case $held in
    *m) held=${held%m} && [[ $held =~ ^[0-9]+$ ]] && held=$((10#$held * 60)) ;;
    *s) held=${held%s} ;;
  esac
  [[ $held =~ ^[0-9]+(\.[0-9]+)?$ && $held =~ [1-9] ]] || die "seconds is '$1', must be a number above 0, such as 20"
  lasting="for $held s"
}

# whole_number NAME TEXT MIN MAX: exits unless TEXT is a whole number in that range.
whole_number() {
  if [[ ! $2 =~ ^(0|[1-9][0-9]{0,8})$ ]] || (($2 < $3 || $2 > $4)); then die "$1 is '$2', must be a whole number from $3 to $4"; fi
}

# announce_fault ACTION EXPECTATION [COMMAND...]: prints both, and saves the lbctl commands for print_hints.
announce_fault() {
  echo "$FAULT: $1"
  echo "expect: $2"
  hints=("${@:3}")
  hint_node=n1
  [[ ${name:-} != n1 ]] || hint_node=n2
}

print_hints() {
  local command
  for command in "${hints[@]}"; do echo "check: docker exec quorumlb-$hint_node lbctl $command"; done
}

# record TARGET PHASE: appends one line to today's history; phase is begin, active, healing, end or recovered.
# chaos/storm reads the printed line.
record() {
  local now
  now=$(date -u +%FT%T.%3NZ)
  mkdir -p "$CHAOS/history"
  printf '{"time":"%s","fault":"%s","target":"%s","phase":"%s"}\n' "$now" "$FAULT" "$1" "$2" \
    >> "$CHAOS/history/${now%%T*}.jsonl"
  echo "$now $FAULT $1 $2"
}

# during TARGET SECONDS BEGIN UNDO: runs BEGIN, waits, and runs UNDO however the script exits. UNDO must also work after
# a partly failed BEGIN.
during() {
  local target=$1 lasts=$2 begin=$3
  undo_command=$4 undo_target=$target
  trap undo EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM
  record "$target" begin
  $begin
  [[ $lasts == 0 ]] || record "$target" active
  idle "$lasts"
}

# idle SECONDS: sleeps, but lets a signal's trap run at once.
idle() {
  sleep "$1" &
  wait $! || true
}

undo() {
  trap '' HUP INT TERM
  local job
  for job in $(jobs -p); do kill "$job" 2> /dev/null || true; done
  $undo_command || echo "$FAULT: cannot undo on $undo_target; run manually: $undo_command" >&2
  record "$undo_target" end
  print_hints
}

# await SECONDS COMMAND...: polls until COMMAND succeeds; fails on a timeout.
await() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    ((SECONDS < deadline)) || return 1
    sleep 0.5
  done
}

# Read a controller's state from its metrics. Starting lbctl would take CPU from a controller that is starting up.
controller() { docker exec "quorumlb-$1" cat /run/quorumlb/controller.pid 2> /dev/null || true; }
metrics() { docker exec "quorumlb-$1" curl -sf http://127.0.0.1:7480/metrics || true; }
# metric NODE NAME: prints the sum of a metric's series.
metric() { metrics "$1" | awk -v name="$2" '{ split($1, key, "{") } key[1] == name { sum += $2 } END { print sum + 0 }'; }
# verified NODE: succeeds if the node has verified every pool's table and, unless it is the witness, announces its VIPs.
verified() {
  metrics "$1" | awk -v self="quorumlb_witness_up{node=\"$1\"}" '/^quorumlb_pool_converged[{]/ { ++pools; verified += $2 } /^quorumlb_announced / { announced = $2 }
    $1 == self { witness = 1 } END { exit !(pools > 0 && verified == pools && (announced == 1 || witness)) }'
}

# since MICROSECONDS: prints the time elapsed since a value of ${EPOCHREALTIME/./}.
since() { printf '%d.%d s' $(((${EPOCHREALTIME/./} - $1) / 1000000)) $(((${EPOCHREALTIME/./} - $1) / 100000 % 10)); }

# A killed server stays down until release_servers.
# shellcheck disable=SC2016 # expanded in the member
kill_servers() { for member in "$@"; do docker exec "quorumlb-$member" bash -c 'touch /run/held-down; kill -9 "$(< /run/server.pid)" || true'; done; }
release_servers() { for member in "$@"; do docker exec "quorumlb-$member" rm -f /run/held-down; done; }

# filter HOST FAMILY TABLE: creates or replaces an nftables table with the chains on standard input; unfilter removes it.
filter() {
  { echo "add table $2 $3; delete table $2 $3; table $2 $3 {" && cat && echo "}"; } | docker exec -i "quorumlb-$1" nft -f -
}
unfilter() { docker exec "quorumlb-$1" nft "add table $2 $3; delete table $2 $3"; }
