name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  ci:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: ./.github/toolchain
      # As root, for network namespaces and loop devices. PATH keeps the runner's Go and Maven.
      - run: sudo env PATH="$PATH" JAVA_HOME="$JAVA_HOME" .ci/run
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: test-times
          path: target/test-times.tsv
      # The comparisons with a real etcd, which has to be compiled first.
      - run: sudo env PATH="$PATH" JAVA_HOME="$JAVA_HOME" .ci/run conformance
