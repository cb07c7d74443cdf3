name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  release:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
      - uses: ./.github/toolchain
      - name: Check that the tag names the version
        run: grep -qxF "  <version>${GITHUB_REF_NAME#v}</version>" pom.xml
      - name: Build and check the archive, the package and the Maven artifacts
        env:
          REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}
          MAVEN_GPG_KEY: ${{ secrets.MAVEN_GPG_KEY }}
          MAVEN_GPG_PASSPHRASE: ${{ secrets.MAVEN_GPG_PASSPHRASE }}
        run: scripts/dev/test/release.sh target/release
      - name: Add the image, the chart and the Javadoc
        run: scripts/dev/release-assets.sh target/release
      - name: Draft the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --notes "See CHANGELOG.md." target/release/*
