# Builds the release of a tag on both architectures, signs it, and attaches it to a draft release.
# The environment "release" needs the secrets SIGNING_KEY and, if that key has one, SIGNING_KEY_PASSPHRASE.
name: release

on:
  push:
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]

permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    # The packages depend on the C library of the build host, so that is the oldest supported Debian.
    # mmdebstrap mounts file systems in the image's root.
    container:
      image: debian:12
      options: --privileged
    steps:
      - name: Install the build tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends binutils bzip2 ca-certificates curl debhelper git unzip
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - name: Build
        run: |
          git config --global --add safe.directory "$PWD"
          packaging/dist build
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: ${{ matrix.architecture }}
          path: packaging/target/dist
          if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    environment: release
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      # One after the other, because both have the chart and the role.
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with: {name: arm64, path: dist}
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with: {name: amd64, path: dist}
      - name: Sign
        env:
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          QUORUMLB_KEY_PASSPHRASE: ${{ secrets.SIGNING_KEY_PASSPHRASE }}
        run: |
          sudo apt-get update
          sudo apt-get install -y apt-utils createrepo-c rpm
          (umask 077 && printenv SIGNING_KEY > "$RUNNER_TEMP/key.asc")
          packaging/dist sign "$RUNNER_TEMP/key.asc" dist
          rm "$RUNNER_TEMP/key.asc"
      # A release has no directories, so each repository becomes one archive. Its files have checksums in SHA256SUMS.
      - name: Create the draft release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          tar -C dist -cf "dist/quorumlb-apt-${GITHUB_REF_NAME#v}.tar" apt
          tar -C dist -cf "dist/quorumlb-rpm-${GITHUB_REF_NAME#v}.tar" rpm
          mv dist/apt/quorumlb.asc dist/
          rm -r dist/apt dist/rpm
          gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "quorumlb ${GITHUB_REF_NAME#v}" --notes "" dist/*
