# shellcheck shell=bash disable=SC2034
# Paths, progress output and the compose wrapper for the lab's scripts. Source this file; do not run it.

LAB=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
ROOT=$(dirname "$LAB")
STATE=$LAB/.state
DOCKER_DATA=/var/lib/quorumlb-docker
PROGRESS_SECONDS=8
mkdir -p "$STATE"
# The start time of the outermost script.
export QUORUMLB_BEGUN=${QUORUMLB_BEGUN:-$EPOCHSECONDS}

say() { printf '%s\n' "$*" >&2; }
die() { say "$(basename "$0"): $*"; exit 1; }
step() { say "[$((EPOCHSECONDS - QUORUMLB_BEGUN)) s] $*"; }

# pause SECONDS: sleeps without a child process, which could outlive this shell and keep its output open.
pause() {
  [[ -n ${never:-} ]] || exec {never}<> <(:)
  read -rt "$1" -u "$never" || true
}

# logged LOG DESCRIBE COMMAND...: runs COMMAND with its output in LOG, and prints `DESCRIBE LOG` every few seconds.
logged() {
  local log=$1 describe=$2 status=0 reporter
  shift 2
  : > "$log"
  {
    trap - EXIT
    while pause "$PROGRESS_SECONDS"; kill -0 $$ 2> /dev/null; do step "$("$describe" "$log")"; done
  } 7>&- 8>&- 9>&- &
  reporter=$!
  "$@" >> "$log" 2>&1 < /dev/null || status=$?
  kill "$reporter" 2> /dev/null || true
  wait "$reporter" 2> /dev/null || true
  return "$status"
}

# packages_done LOG: summarises the progress of apt, dpkg or mmdebstrap from their output.
packages_done() {
  awk '/newly installed/ { all += $3 } /^Get:/ { at = "fetching " $5 } /^Fetched/ { at = "unpacking" } /^I: [a-z]+ [a-z]/ { at = substr($0, 4); sub(/\.+$|, [0-9].*/, "", at) }
    /^Processing triggers/ { at = $4; sub(/:.*/, "", at); at = "finishing " at }
    /^Unpacking/ { unpacked++ } /^Setting up/ { ready++ }
    END { print at == "" ? "resolving packages" : at (unpacked ? ", " unpacked " packages unpacked" : "") (ready ? ", " ready " ready" : "") (all && unpacked ? " of " all : "") }' "$1"
}

# Prints the layout of the lab's containers, bgp, flat, witness or routed, or nothing if there are none.
existing_layout() {
  local label
  label=$(docker inspect -f '{{with .Config.Labels}}{{if index . "quorumlb.witness"}}witness{{else}}{{index . "quorumlb.layout"}}{{end}}{{end}}' \
    quorumlb-n1 2> /dev/null) || return 0
  echo "${label:-bgp}"
}

# Runs Compose 2, either the Docker plugin or the copy in $STATE.
# QUORUMLB_OVERRIDES lists more compose files in this directory, without .yaml: QUORUMLB_OVERRIDES=af-xdp make up
compose() {
  local override
  local -a files=(-f "$LAB/compose.yaml")
  case ${LAYOUT:-$(existing_layout)} in
    flat) files=(-f "$LAB/flat.yaml") ;;
    routed) files=(-f "$LAB/routed.yaml") ;;
    witness) files=(-f "$LAB/flat.yaml" -f "$LAB/witness.yaml") ;;
  esac
  for override in ${QUORUMLB_OVERRIDES:-}; do
    [[ -f $LAB/$override.yaml ]] || die "QUORUMLB_OVERRIDES names '$override', but there is no $LAB/$override.yaml"
    files+=(-f "$LAB/$override.yaml")
  done
  if docker compose version > /dev/null 2>&1; then
    docker compose "${files[@]}" "$@"
  else
    "$STATE/docker-compose" "${files[@]}" "$@"
  fi
}

# build_image OPTION... CONTEXT: builds with the engine's own BuildKit, the only one that finds local images.
# Falls back to the legacy builder without the buildx plugin.
build_image() {
  if docker buildx version > /dev/null 2>&1; then
    docker buildx build --builder "$(docker context show)" --progress plain "$@"
  else
    DOCKER_BUILDKIT=0 docker build "$@"
  fi
}

# Closes all file descriptors except stdin, stdout and stderr. Call it in a subshell.
close_others() {
  local file
  for file in /proc/"$BASHPID"/fd/*; do
    ((${file##*/} < 3)) || eval "exec ${file##*/}>&-"
  done
}

# bare COMMAND...: runs COMMAND without inherited descriptors. mmdebstrap needs this: its shell cannot use descriptors above 9.
bare() { (close_others; exec "$@"); }

# lock_step NAME: takes this checkout's lock for a step, waiting if necessary, and holds it until the process exits.
lock_step() {
  exec 8> "$STATE/$1.lock"
  flock -n 8 && return
  while
    step "waiting for another process to finish the '$1' step"
    ! flock -w "$PROGRESS_SECONDS" 8
  do :; done
}

engine_responds() { timeout 5 docker version --format '{{.Server.Version}}' > /dev/null 2>&1; }

# debian_source RELEASE: prints the mmdebstrap argument that selects the mirror: QUORUMLB_DEBIAN_MIRROR, or the mirror of this host's apt.
# On a host without a Debian source, mmdebstrap uses its own default.
debian_source() {
  local mirror=${QUORUMLB_DEBIAN_MIRROR:-} keyring=/usr/share/keyrings/debian-archive-keyring.gpg
  # shellcheck disable=SC2016 # apt's own variables
  [[ -n $mirror ]] || mirror=$(apt-get indextargets --format '$(ORIGIN) $(COMPONENT) $(REPO_URI)' 'Identifier: Packages' 2> /dev/null \
    | awk '$1 == "Debian" && $2 == "main" && $3 !~ /security/ && !found { found = $3 } END { sub("/$", "", found); print found }')
  if [[ -n $mirror ]]; then echo "deb [signed-by=$keyring] $mirror $1 main"; else echo "--keyring=$keyring"; fi
}
