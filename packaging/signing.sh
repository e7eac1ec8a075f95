# shellcheck shell=bash
# Signs files and apt repositories with an OpenPGP key from a file. The caller's own keyring is not used.
# Source this file after lib.sh, and call close_key on exit.

# open_key FILE: imports a secret key, and checks that it can sign. QUORUMLB_KEY_PASSPHRASE unlocks it.
open_key() {
  local count problem
  [[ -f $1 && -r $1 ]] || die "cannot read the signing key '$1'; write one with: gpg --armor --export-secret-keys ID > FILE"
  keyring=$(mktemp -d)
  with_key --import "$1" 2> /dev/null || true
  count=$(with_key --with-colons --list-secret-keys | grep -c '^sec:') || true
  ((count == 1)) || die "$1 has $count secret keys; write exactly one with: gpg --armor --export-secret-keys ID > FILE"
  problem=$(with_key --clearsign <<< test 2>&1 > /dev/null) \
    || die "the key in $1 cannot sign; check its expiry, and its passphrase in QUORUMLB_KEY_PASSPHRASE:"$'\n'"$problem"
}

close_key() {
  [[ -n ${keyring:-} ]] || return 0
  gpgconf --homedir "$keyring" --kill all
  rm -rf "$keyring"
}

with_key() {
  gpg --homedir "$keyring" --batch --yes --quiet --armor --digest-algo SHA512 --pinentry-mode loopback --passphrase-fd 3 "$@" \
    3<<< "${QUORUMLB_KEY_PASSPHRASE:-}"
}

# index_repository DIRECTORY: writes the signed indexes of all packages in DIRECTORY/pool, and the public key.
index_repository() (
  local architecture architectures package index
  cd "$1" || exit
  architectures=$(for package in pool/*.deb; do dpkg-deb --field "$package" Architecture; done | sort -u | paste -sd ' ')
  rm -rf dists
  for architecture in $architectures; do
    index=dists/stable/main/binary-$architecture/Packages
    mkdir -p "${index%/*}"
    apt-ftparchive --arch "$architecture" packages pool > "$index"
    gzip -9nk "$index"
  done
  apt-ftparchive --option=APT::FTPArchive::Release::{Origin=quorumlb,Label=quorumlb,Suite=stable,Codename=stable,Components=main} \
    "--option=APT::FTPArchive::Release::Architectures=$architectures" release dists/stable > Release
  mv Release dists/stable/
  with_key --clearsign --output dists/stable/InRelease dists/stable/Release
  with_key --export > quorumlb.asc
)
