# shellcheck shell=bash disable=SC2034
# Paths that `build` and `rig` share. The guest can read only $CACHE.
source "$(dirname "${BASH_SOURCE[0]}")/../../cluster-compose/lib.sh"
readonly RIG=$ROOT/verify/kernel CACHE=${QUORUMLB_KERNEL_CACHE:-/var/cache/quorumlb-kernel} RELEASE=${QUORUMLB_KERNEL_RELEASE:-bookworm}
[[ $RELEASE == bookworm || $RELEASE == trixie ]] || die "QUORUMLB_KERNEL_RELEASE is '$RELEASE'; expected bookworm or trixie"
((EUID == 0)) || die "needs root: it installs Debian into $CACHE"
mkdir -p "$CACHE"
