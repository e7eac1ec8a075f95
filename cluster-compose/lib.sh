# shellcheck shell=bash disable=SC2034
# Sourced by the site's scripts: places, talk, and the compose command. Not a program.

SITE=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
ROOT=$(dirname "$SITE")
STATE=$SITE/.state
DOCKER_DATA=/var/lib/quorumlb-docker
TELL_SECONDS=8
mkdir -p "$STATE"
# When the first of the scripts that call each other began.
export QUORUMLB_BEGUN=${QUORUMLB_BEGUN:-$EPOCHSECONDS}

say() { printf '%s\n' "$*" >&2; }
die() { say "$(basename "$0"): $*"; exit 1; }
step() { say "[$((EPOCHSECONDS - QUORUMLB_BEGUN)) s] $*"; }

# pause SECONDS: as sleep, but without a process that would outlive this one and keep its output open.
pause() {
  [[ -n ${never:-} ]] || exec {never}<> <(:)
  read -rt "$1" -u "$never" || true
}

# logged LOG DESCRIBE COMMAND...: runs COMMAND with its output in LOG; meanwhile says every few seconds what DESCRIBE LOG prints.
logged() {
  local log=$1 describe=$2 status=0 teller
  shift 2
  : > "$log"
  {
    trap - EXIT
    while pause "$TELL_SECONDS"; kill -0 $$ 2> /dev/null; do step "$("$describe" "$log")"; done
  } 7>&- 8>&- 9>&- &
  teller=$!
  "$@" >> "$log" 2>&1 < /dev/null || status=$?
  kill "$teller" 2> /dev/null || true
  wait "$teller" 2> /dev/null || true
  return "$status"
}

# packages_done LOG: how far apt, dpkg or mmdebstrap is, by what they have written.
packages_done() {
  awk '/newly installed/ { all += $3 } /^Get:/ { at = "fetching " $5 } /^Fetched/ { at = "unpacking" } /^I: [a-z]+ [a-z]/ { at = substr($0, 4); sub(/\.+$|, [0-9].*/, "", at) }
    /^Processing triggers/ { at = $4; sub(/:.*/, "", at); at = "finishing " at }
    /^Unpacking/ { unpacked++ } /^Setting up/ { ready++ }
    END { print at == "" ? "asking for packages" : at (unpacked ? ", " unpacked " packages unpacked" : "") (ready ? ", " ready " ready" : "") (all && unpacked ? " of " all : "") }' "$1"
}

# Compose 2, as a plugin of the engine's client or as the one we unpacked into our own state.
# QUORUMLB_OVERRIDES names further compose files here, without .yaml: QUORUMLB_OVERRIDES=af-xdp make up
compose() {
  local override
  local -a files=(-f "$SITE/compose.yaml")
  for override in ${QUORUMLB_OVERRIDES:-}; do
    [[ -f $SITE/$override.yaml ]] || die "QUORUMLB_OVERRIDES names '$override', but there is no $SITE/$override.yaml"
    files+=(-f "$SITE/$override.yaml")
  done
  if docker compose version > /dev/null 2>&1; then
    docker compose "${files[@]}" "$@"
  else
    "$STATE/docker-compose" "${files[@]}" "$@"
  fi
}

# build_image OPTION... CONTEXT: with the engine's own BuildKit, which alone finds local images; with the builder of before where its plugin is missing.
build_image() {
  if docker buildx version > /dev/null 2>&1; then
    docker buildx build --builder "$(docker context show)" --progress plain "$@"
  else
    DOCKER_BUILDKIT=0 docker build "$@"
  fi
}

# For a process of its own: closes what this shell, or who started it, has open beside the three that all have.
close_others() {
  local file
  for file in /proc/"$BASHPID"/fd/*; do
    ((${file##*/} < 3)) || eval "exec ${file##*/}>&-"
  done
}

# bare COMMAND...: runs it without those. mmdebstrap needs that: the shell that it starts cannot name a file above 9.
bare() { (close_others; exec "$@"); }

# alone NAME: waits until no other process of this checkout is at NAME, then keeps others waiting until this one ends.
alone() {
  exec 8> "$STATE/$1.lock"
  flock -n 8 && return
  while
    step "waiting for another process that is at the $1 of this site"
    ! flock -w "$TELL_SECONDS" 8
  do :; done
}

engine_answers() { timeout 5 docker version --format '{{.Server.Version}}' > /dev/null 2>&1; }

# debian_source RELEASE: prints the mmdebstrap argument that selects the mirror: QUORUMLB_DEBIAN_MIRROR, or the mirror of this host's apt.
# On a host without a Debian source, mmdebstrap uses its own default.
debian_source() {
  local mirror=${QUORUMLB_DEBIAN_MIRROR:-} keyring=/usr/share/keyrings/debian-archive-keyring.gpg
  # shellcheck disable=SC2016 # apt's own variables
  [[ -n $mirror ]] || mirror=$(apt-get indextargets --format '$(ORIGIN) $(COMPONENT) $(REPO_URI)' 'Identifier: Packages' 2> /dev/null \
    | awk '$1 == "Debian" && $2 == "main" && $3 !~ /security/ && !found { found = $3 } END { sub("/$", "", found); print found }')
  if [[ -n $mirror ]]; then echo "deb [signed-by=$keyring] $mirror $1 main"; else echo "--keyring=$keyring"; fi
}
