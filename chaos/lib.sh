# shellcheck shell=bash
# Sourced by the faults. Each says what it does and what to expect, and undoes itself: at its end, on Ctrl-C, on TERM and when
# it fails; at the end it says where to look. Not a program.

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

# target KIND TEXT: dies unless TEXT names one of the site's nodes or members (kind node, member, or host for either) and its
# container runs; `name` is then its name. Capitals and the container's name will do.
target() {
  local kind=$1 state
  name=${2,,}
  name=${name#quorumlb-}
  case $kind:$name in
    node:n[123] | member:be[1234] | host:n[123] | host:be[1234]) ;;
    node:*) die "node is '$2', must be n1 to n3" ;;
    member:*) die "member is '$2', must be be1 to be4" ;;
    *) die "'$2' is no node (n1 to n3) and no member (be1 to be4)" ;;
  esac
  state=$(docker inspect -f '{{.State.Status}}' "quorumlb-$name" 2> /dev/null) || true
  case $state in
    running) ;;
    paused) die "$name is frozen, by another fault or by hand; thaw it first: docker unpause quorumlb-$name" ;;
    *) die "container quorumlb-$name does not run; start the site: make up" ;;
  esac
}

# seconds TEXT: `held` is how long the fault lasts, `lasting` says it: 30 s if TEXT is empty; 20, 20s and 2m will do.
# shellcheck disable=SC2034 # what it says is for the faults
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

# tell DOES EXPECT [COMMAND...]: says both; the commands of lbctl are for the end. `asked` is the node to ask them on.
tell() {
  echo "$FAULT: $1"
  echo "expect: $2"
  look=("${@:3}")
  asked=n1
  [[ ${name:-} != n1 ]] || asked=n2
}

show_where() {
  local command
  for command in "${look[@]}"; do echo "look: docker exec quorumlb-$asked lbctl $command"; done
}

# record TARGET PHASE: appends one line to today's history; phase is begin, end or recovered.
record() {
  local now
  now=$(date -u +%FT%T.%3NZ)
  mkdir -p "$CHAOS/history"
  printf '{"time":"%s","fault":"%s","target":"%s","phase":"%s"}\n' "$now" "$FAULT" "$1" "$2" \
    >> "$CHAOS/history/${now%%T*}.jsonl"
  echo "$now $FAULT $1 $2"
}

# during TARGET SECONDS BEGIN UNDO: runs the command BEGIN, waits, and runs UNDO whatever ends it. UNDO must do for a BEGIN that
# has failed half way.
during() {
  local target=$1 lasts=$2 begin=$3
  undo_command=$4 undo_target=$target
  trap undo EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 143' TERM
  record "$target" begin
  $begin
  sleep "$lasts" &
  wait $! || true
}

undo() {
  trap '' HUP INT TERM
  [[ -n $(jobs -p) ]] && kill "$(jobs -p)" 2> /dev/null
  $undo_command || echo "$FAULT: cannot undo on $undo_target; by hand: $undo_command" >&2
  record "$undo_target" end
  show_where
}

# await SECONDS COMMAND...: asks until COMMAND succeeds; fails if it does not within the time.
await() {
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    ((SECONDS < deadline)) || return 1
    sleep 0.2
  done
}

# Of a controller, by its own page: not by lbctl, each start of which takes what a controller that starts needs.
controller() { docker exec "quorumlb-$1" cat /run/quorumlb/controller.pid 2> /dev/null || true; }
metrics() { docker exec "quorumlb-$1" curl -sf http://127.0.0.1:7480/metrics || true; }
# metric NODE NAME: the sum of a meter's values.
metric() { metrics "$1" | awk -v name="$2" '{ split($1, key, "{") } key[1] == name { sum += $2 } END { print sum + 0 }'; }
# proven NODE: it has proven every pool's table and announces.
proven() {
  metrics "$1" | awk '/^quorumlb_pool_converged[{]/ { ++pools; proven += $2 } /^quorumlb_announced / { announced = $2 }
    END { exit !(pools > 0 && proven == pools && announced == 1) }'
}

# since MICROSECONDS: the time that has passed since a value of ${EPOCHREALTIME/./}.
since() { printf '%d.%d s' $(((${EPOCHREALTIME/./} - $1) / 1000000)) $(((${EPOCHREALTIME/./} - $1) / 100000 % 10)); }

# On members: a server that is killed stays down until it is let start.
# shellcheck disable=SC2016 # expanded in the member
kill_servers() { for member in "$@"; do docker exec "quorumlb-$member" bash -c 'touch /run/held-down; kill -9 "$(< /run/server.pid)" || true'; done; }
let_start() { for member in "$@"; do docker exec "quorumlb-$member" rm -f /run/held-down; done; }

# filter HOST FAMILY TABLE: a table of nftables with the chains of standard input, in place of one that is there; unfilter removes it.
filter() {
  { echo "add table $2 $3; delete table $2 $3; table $2 $3 {" && cat && echo "}"; } | docker exec -i "quorumlb-$1" nft -f -
}
unfilter() { docker exec "quorumlb-$1" nft "add table $2 $3; delete table $2 $3"; }
