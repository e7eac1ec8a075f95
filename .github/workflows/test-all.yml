# Runs the suites of 'make test-all' that test.yml leaves out, once a week and on request. Each is a job, because a job may last six hours.
name: test-all

on:
  schedule:
    - cron: "17 2 * * 6"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  suite:
    name: ${{ matrix.suite }}
    strategy:
      fail-fast: false
      matrix:
        suite: [test-long, test-simulation, test-kernel, test-kubernetes, test-databases, test-certificates, test-package, test-client]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    # As the job test-system of test.yml. The kernel rig keeps its guest's memory in /dev/shm.
    container:
      image: debian:12
      options: --privileged --init --sysctl net.ipv6.conf.all.disable_ipv6=0 --tmpfs /dev/shm:exec,size=5g
      env: {LANG: C.UTF-8}
      volumes: [/var/lib/quorumlb-docker, /var/cache, /var/tmp]
    steps:
      - name: Install make, git and curl
        run: |
          apt-get update
          apt-get install -y --no-install-recommends binutils bzip2 ca-certificates curl git make unzip
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: |
          git config --global --add safe.directory "$PWD"
          make "$SUITE"
        env:
          SUITE: ${{ matrix.suite }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: ${{ matrix.suite }}-logs
          include-hidden-files: true
          path: |
            verify/.suites
            cluster-compose/.state/*.log
            **/target/*-reports
            packaging/target/test-*
            target/kernel
            target/*/*.log
