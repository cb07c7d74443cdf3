#!/usr/bin/env bash
# Completes the directory that release.sh has written, for a download page: release-assets.sh DIRECTORY
# It adds the image, the Helm chart and the Javadoc, and replaces repository/ with the bundle that Maven Central takes.
# The image is built from the checkout, which must have no uncommitted changes.
set -euo pipefail
# shellcheck source=../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"

case ${1:-} in
  -h | --help) help_of "${BASH_SOURCE[0]}"; exit 0 ;;
esac
[[ -d ${1:-}/repository ]] || die "usage: release-assets.sh DIRECTORY, which release.sh has written" 2
[[ -z $(git -C "$CAIRN_HOME" status --porcelain) ]] || die "commit your changes first" 2
find_java javac
release=$(realpath -- "$1")
version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' "$CAIRN_HOME/pom.xml")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

"$CAIRN_HOME/scripts/dev/image.sh" "$release/cairn-$version-image.tar"

tools=$("$CAIRN_HOME/scripts/dev/install/chart-tools.sh")
[[ -n $tools ]] || die "Helm is needed to package the chart"
"$tools/helm/bin/helm" package "$CAIRN_HOME/conf/helm/cairn" --destination "$work"
mv "$work/cairn-$version.tgz" "$release/cairn-$version-chart.tgz"

for artifact in cairn-{client,common,embedded,json,junit,spring-boot-starter,statemachine}; do
  mkdir -p "$work/javadoc/$artifact"
  (cd "$work/javadoc/$artifact" && "$JAVA_HOME/bin/jar" --extract --file "$release/repository/io/cairn/$artifact/$version/$artifact-$version-javadoc.jar")
done
tar -czf "$release/cairn-$version-javadoc.tar.gz" -C "$work" javadoc

cd "$release"
find repository -name 'maven-metadata*' -delete
"$JAVA_HOME/bin/jar" --create --no-manifest --file "cairn-$version-maven.zip" -C repository io
rm -r repository SHA256SUMS
sha256sum -- * >"$work/sums"
mv "$work/sums" SHA256SUMS
