name: Nightly

on:
  schedule:
    - cron: "17 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  long-tier:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        # The part "kubernetes" needs cgroup v1, which hosted runners lack.
        part: [peers, storage, simulation, libraries, conformance, scripts, recovery, migration, packages, races, scenarios, chaos, disasters, coverage, lint, outdated]
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
          # The upgrade test builds the last release from the history.
          fetch-depth: 0
      # For Helm, the S3 servers and etcd 3.4.
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
      - uses: ./.github/toolchain
      # As root, for network namespaces and loop devices. PATH keeps the runner's Go, Maven and micromamba.
      - run: sudo env PATH="$PATH" JAVA_HOME="$JAVA_HOME" scripts/dev/long-tier.sh ${{ matrix.part }}
