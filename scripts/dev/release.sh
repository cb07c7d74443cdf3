#!/usr/bin/env bash
# Builds the release artifacts from the commit HEAD: release.sh [DIRECTORY]
# It ignores uncommitted changes and runs no tests. DIRECTORY (default: target/release) must not exist yet. It receives
# the tar.gz, the Debian package, the SBOM, the third-party notices, reference.md and SHA256SUMS. Its subdirectory
# repository/ receives the Maven artifacts with their sources and Javadoc. Nothing is uploaded.
# Maven Central needs these variables:
#   REPOSITORY_URL  the web address of the git repository, for the POMs
#   MAVEN_GPG_KEY   the private key that signs the Maven artifacts, with its MAVEN_GPG_PASSPHRASE
set -euo pipefail
# shellcheck source=../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

case ${1:-} in
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
  -*) die "unknown argument $1; usage: release.sh [DIRECTORY]" 2 ;;
esac
release=$(realpath -m -- "${1:-$CAIRN_HOME/target/release}")
[[ ! -e $release ]] || die "$release exists; remove it, or name another directory"
require_maven
sources=$(mktemp -d)
trap 'rm -rf "$sources"' EXIT

git --git-dir="$CAIRN_HOME/.git" archive HEAD | tar --extract --directory="$sources" --no-same-owner --no-same-permissions
cd "$sources"
if [[ -n ${REPOSITORY_URL:-} ]]; then
  [[ $REPOSITORY_URL =~ ^https://[A-Za-z0-9._/-]+$ ]] || die "REPOSITORY_URL must have the form https://HOST/PATH" 2
  sed -i "s|<repository.url />|<repository.url>$REPOSITORY_URL</repository.url>|" pom.xml ratis-app/bom/pom.xml
fi
mvn -B -q -Dstyle.color=never "-Prelease${MAVEN_GPG_KEY:+,sign}" -Dmaven.test.skip -Dspotless.check.skip -Dmaven.install.skip \
  -DaltDeploymentRepository="release::default::file://$sources/repository" deploy
# Test jars only serve the other modules' tests, but Maven deploys every attached artifact.
find repository -name '*-tests.jar*' -delete

mkdir -p "$release"
scripts/dev/reference.sh >"$release/reference.md"
mv repository ratis-app/target/{cairn-*.tar.gz,cairn_*.deb,sbom.cdx.json,THIRD-PARTY.txt} "$release"
cd "$release"
sha256sum cairn* sbom.cdx.json THIRD-PARTY.txt reference.md >SHA256SUMS
say "$release"
