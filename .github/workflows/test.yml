# Runs the two test commands side by side. Together they are .ci/run.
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
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - run: make test
      - uses: actions/upload-artifact@v4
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
      options: --privileged --init
      volumes: [/var/lib/quorumlb-docker]
    steps:
      - name: Install make, git and curl
        run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl git make
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: "22"
      - uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          micromamba-binary-path: /usr/local/bin/micromamba
      - run: |
          git config --global --add safe.directory "$PWD"
          make test-system
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-system-logs
          include-hidden-files: true
          path: |
            verify/.suites
            cluster-compose/.state/*.log
            **/target/*-reports
