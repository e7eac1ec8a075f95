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
        suite: [test-long, test-simulation, test-kernel, test-kubernetes, test-kubernetes-hosts, test-databases, test-certificates, test-package, test-client]
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    # As the job test-system of test.yml. The kernel rig keeps its guest's memory in /dev/shm.
    container:
      image: debian:12
      options: --privileged --init --sysctl net.ipv6.conf.all.disable_ipv6=0 --tmpfs /dev/shm:exec,size=9g
      env: {LANG: C.UTF-8}
      volumes: [/var/lib/quorumlb-docker, /var/cache, /var/tmp]
    steps:
      - name: Install make, git and curl
        run: |
          apt-get update
          apt-get install -y --no-install-recommends binutils bzip2 ca-certificates curl git libatomic1 make unzip
      - uses: actions/checkout@d23441a48e516b6c34aea4fa41551a30e30af803 # v6.1.0
        with:
          persist-credentials: false
          # The upgrade tests build earlier releases from the history.
          fetch-depth: 0
      - uses: actions/setup-node@249970729cb0ef3589644e2896645e5dc5ba9c38 # v6.5.0
        with:
          node-version: "26"
      - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: |
          git config --global --add safe.directory "$PWD"
          make "$SUITE"
        env:
          SUITE: ${{ matrix.suite }}
      - uses: actions/upload-artifact@b7c566a772e6b6bfb58ed0dc250532a479d7789f # v6.0.0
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
