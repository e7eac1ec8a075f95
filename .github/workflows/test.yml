# Runs the two test commands side by side. Together they are .ci/run. The other jobs install the packages on real distributions.
name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  # As a newcomer: no root and no set-up, so the build fetches its JDK if the runner has none.
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - run: make test
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        if: failure()
        with:
          name: test-logs
          include-hidden-files: true
          path: |
            verify/.suites
            **/target/*-reports

  test-system:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The tests install Debian's packages, and start their own Docker engine, whose data cannot be on an overlay file system.
    container:
      image: debian:12
      # Some tests use ::1, which older Docker engines disable on a network without IPv6.
      options: --privileged --init --sysctl net.ipv6.conf.all.disable_ipv6=0
      env: {LANG: C.UTF-8}
      volumes: [/var/lib/quorumlb-docker]
    steps:
      - name: Install make, git and curl
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl git libatomic1 make
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: "26"
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: |
          git config --global --add safe.directory "$PWD"
          make test-system
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        if: failure()
        with:
          name: test-system-logs
          include-hidden-files: true
          path: |
            verify/.suites
            cluster-compose/.state/*.log
            **/target/*-reports

  packages:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    container: debian:12
    steps:
      - name: Install the build tools
        run: |
          apt-get update
          apt-get install -y --no-install-recommends binutils ca-certificates curl git make unzip
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - run: |
          git config --global --add safe.directory "$PWD"
          COMPRESSION=gzip make package
          packaging/test-rpms
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
        with:
          name: packages
          path: |
            packaging/target/*.deb
            packaging/target/*.rpm
          if-no-files-found: error

  # In virtual machines, because a container has neither the distribution's kernel nor SELinux.
  distribution:
    needs: packages
    strategy:
      fail-fast: false
      matrix:
        image: [ubuntu-24.04, rocky-9, almalinux-9]
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
      - uses: actions/download-artifact@37930b1c2abaa49bbe596cd826c3c89aef350131 # v7.0.0
        with: {name: packages, path: packages}
      - uses: lima-vm/lima-actions/setup@03b96d61959e83b2c737e44162c3088e81de0886 # v1.0.1
      - name: Start the virtual machine
        run: |
          limactl start --plain --name=default --cpus=2 --memory=4 template://${{ matrix.image }}
          limactl copy packages/* packaging/test-host default:/var/tmp/
      - if: matrix.image == 'ubuntu-24.04'
        run: lima sudo sh -ec 'apt-get update; apt-get install -y /var/tmp/quorumlb-*.deb openvswitch-switch ufw'
      - if: matrix.image != 'ubuntu-24.04'
        run: lima sudo sh -ec 'dnf install -y centos-release-nfv-openvswitch; dnf install -y /var/tmp/quorumlb-*.rpm openvswitch3.5 firewalld'
      - run: lima sudo bash /var/tmp/test-host --disposable
