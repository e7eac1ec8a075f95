# shellcheck shell=bash
# Helpers for the faults of switch ports, which are this host's ends of the containers' links. Source this file after lib.sh.
# The filters run on this host, because a node's Open vSwitch receives frames before any filter in the node's own kernel.

readonly FRAME_TABLE=quorumlb_frames GSO_SEGMENTS_DEFAULT=65535

need_nft() {
  [[ $(id -u) == 0 ]] || die "needs root: it changes this host's links"
  command -v nft > /dev/null || die "needs nft on this host: apt install nftables"
}

# Prints the lab's running hosts, such as n1 and router.
lab_hosts() { docker ps --format '{{.Names}}' | sed -nE 's/^quorumlb-(n[0-9]|k[0-9]|be[0-9]|router|spine|leaf[0-9]|client)$/\1/p'; }

# in_network HOST COMMAND...: runs this host's COMMAND in a container's network namespace, which also works while it is paused.
in_network() { nsenter --net --target "$(docker inspect -f '{{.State.Pid}}' "quorumlb-$1")" "${@:2}"; }

# ports HOST...: prints the switch ports of the hosts.
ports() {
  local host index
  for host in "$@"; do
    for index in $(in_network "$host" ip -o link show type veth | sed -nE 's/^[0-9]+: (eth|x-)[^@]*@if([0-9]+):.*/\2/p'); do
      ip -o link show | awk -F'[:@ ]+' -v wanted="$index" '$1 == wanted { print $2 }'
    done
  done
}

# filter_ports TABLE IN OUT PORT...: applies the rule IN to the frames towards the ports' hosts, and OUT to those from them.
filter_ports() {
  local port
  {
    echo "add table netdev $1; delete table netdev $1; table netdev $1 {"
    for port in "${@:4}"; do
      [[ -z $2 ]] || echo "chain in_$port { type filter hook egress device \"$port\" priority 0; $2; }"
      [[ -z $3 ]] || echo "chain out_$port { type filter hook ingress device \"$port\" priority 0; $3; }"
    done
    echo "}"
  } | nft -f -
}
unfilter_ports() { nft "add table netdev $1; delete table netdev $1"; }

# limit_gso SEGMENTS: sets the largest GSO packet of everything that sends to the lab's switches. A veth passes such a packet
# whole, so a filter would take up to 64 kB for one frame. With 1, the senders segment it first.
limit_gso() {
  local host
  for host in $(lab_hosts); do
    in_network "$host" ip -o link show type veth | sed -nE "s/^[0-9]+: ((eth|x-)[^@]*)@.*/link set dev \1 gso_max_segs $1/p" \
      | in_network "$host" ip -batch -
  done
  ip -o link show type bridge | sed -nE "s/^[0-9]+: (qlb-(control|uplink|p2|p3|client|link[0-9]|rack[0-9])):.*/link set dev \1 gso_max_segs $1/p" | ip -batch -
}

# frame_options [both|in|out] [SECONDS]: sets `directions`, its description `frames`, and what `seconds` sets. Call `target` first.
# shellcheck disable=SC2034,SC2154 # shared with lib.sh and the fault scripts
frame_options() {
  local word duration=
  directions=both
  for word in "$@"; do
    case ${word,,} in
      both | in | out) directions=${word,,} ;;
      [0-9]*) duration=$word ;;
      *) die "'$word' is not one of [both|in|out] [SECONDS]" ;;
    esac
  done
  seconds "$duration"
  case $directions in
    both) frames="frames to and from $name" ;;
    in) frames="frames to $name" ;;
    out) frames="frames from $name" ;;
  esac
}

# drop_frames IN OUT: for the fault's duration, drops the target's frames that match IN or OUT, in the chosen directions.
# shellcheck disable=SC2154 # set by target and seconds
drop_frames() {
  frame_table=${FRAME_TABLE}_${FAULT//-/_}_${name}_$directions frames_in="$1 drop" frames_out="$2 drop"
  [[ $directions != out ]] || frames_in=
  [[ $directions != in ]] || frames_out=
  need_nft
  mapfile -t frame_ports < <(ports "$name")
  ((${#frame_ports[@]})) || die "the links of $name are not on this host; the Docker engine must be local"
  during "$name" "$held" filter_frames unfilter_frames
}
filter_frames() {
  limit_gso 1
  filter_ports "$frame_table" "$frames_in" "$frames_out" "${frame_ports[@]}"
}
unfilter_frames() {
  unfilter_ports "$frame_table" || return
  # Another fault may still need single frames.
  [[ $(nft list tables netdev) == *" $FRAME_TABLE"* ]] || limit_gso "$GSO_SEGMENTS_DEFAULT"
}
