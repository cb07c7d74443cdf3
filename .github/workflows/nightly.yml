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
        part: [peers, storage, simulation, libraries, conformance, scripts, recovery, migration, packages, kubernetes, races, scenarios, chaos, disasters, coverage, lint]
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # The upgrade test builds the last release from the history.
          fetch-depth: 0
      # As root, for network namespaces and loop devices. PATH keeps the runner's Go and Maven.
      - run: sudo env PATH="$PATH" .ci/run ${{ matrix.part }}
