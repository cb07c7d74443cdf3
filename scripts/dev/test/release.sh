#!/usr/bin/env bash
# Checks the release artifacts of the commit HEAD: release.sh [DIRECTORY]
# Builds them with dev/release.sh, unless DIRECTORY already has them.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
release=$(realpath -m -- "${1:-$work/release}")
[[ -e $release ]] || "$CAIRN_HOME/scripts/dev/release.sh" "$release"
find_java javac
cd "$release"
sha256sum --check --quiet SHA256SUMS
tar -xzf cairn-*.tar.gz -C "$work"
unpacked=$(compgen -G "$work/cairn-*")
version=${unpacked##*/cairn-}

# contains JAR PATTERN
contains() { expect "$1" "$2" "$JAVA_HOME/bin/jar" --list --file "$1"; }

step "every artifact of the BOM is published with sources and javadoc"
artifacts=$(grep -oE 'cairn-[a-z-]+' repository/io/cairn/cairn-bom/*/*.pom | grep -vxE 'cairn-(bom|rocksdb)')
for artifact in $artifacts; do
  base=repository/io/cairn/$artifact/$version/$artifact-$version
  [[ -s $base.pom ]] || die "$base.pom is missing"
  contains "$base.jar" '\.class$'
  contains "$base-sources.jar" '\.java$'
  contains "$base-javadoc.jar" '/package-summary\.html$'
done
contains "repository/io/cairn/cairn-rocksdb/$version/cairn-rocksdb-$version-linux-x86_64.jar" '^librocksdbjni-linux64\.so$'
contains "repository/io/cairn/cairn-rocksdb/$version/cairn-rocksdb-$version-linux-aarch_64.jar" '^librocksdbjni-linux-aarch64\.so$'
[[ -s repository/io/cairn/cairn/$version/cairn-$version.pom ]] || die "the parent POM is missing"
[[ -s repository/io/cairn/cairn-shaded/$version/cairn-shaded-$version.pom ]] || die "the parent of the shaded modules is missing"

if [[ -n ${MAVEN_GPG_KEY:-} ]]; then
  step "every artifact is signed"
  while read -r file; do
    [[ -s $file.asc ]] || die "$file has no signature"
  done < <(find repository -name '*.jar' -o -name '*.pom')
fi

step "the client and embedded peers are published shaded"
for artifact in cairn-client cairn-embedded; do
  base=repository/io/cairn/$artifact/$version/$artifact-$version
  contains "$base.jar" '^io/cairn/shaded/'
  ! grep -E '^      <artifactId>cairn-(api|server)<' "$base.pom" || die "$base.pom depends on what its jar contains"
done

step "test tooling is not published"
! find repository "$unpacked/lib" | grep -E -- '-tests\.jar|cairn-(testkit|chaos|explorer|conformance)' || die "these are test tooling"

step "both packages carry the SBOM and the notices"
dpkg-deb --extract cairn_*.deb "$work/deb"
for file in sbom.cdx.json THIRD-PARTY.txt; do
  cmp "$file" "$unpacked/$file"
  cmp "$file" "$work/deb/usr/share/cairn/$file"
done

step "the SBOM and the notices list exactly the distribution's jars"
python3 - "$unpacked" <<'PYTHON'
import json, pathlib, re, sys
home = pathlib.Path(sys.argv[1])
jars = {jar.name for jar in home.glob("lib/**/*.jar")}
components = json.loads((home / "sbom.cdx.json").read_text())["components"]

def jar_of(component):
    classifier = re.search(r"classifier=(?!unshaded)([^&]+)", component["purl"])
    return "-".join([component["name"], component["version"], *(classifier.groups() if classifier else [])]) + ".jar"

listed = {jar_of(component) for component in components}
assert jars and listed == jars, f"only in the SBOM: {listed - jars}; only in lib: {jars - listed}"
bundled = {inner["name"] for component in components for inner in component.get("components", [])}
assert {"grpc-core", "protobuf-java", "netty-codec-http2", "jctools-core"} <= bundled, f"the shaded libraries are only {bundled}"
libraries = {"{group}:{name}:{version}".format(**component) for component in components if component["group"] != "io.cairn"}
notices = set(re.findall(r"(?m)^(\S+:\S+:\S+)\n(?:  http.*\n)?  License: \S", (home / "THIRD-PARTY.txt").read_text()))
assert notices == libraries, f"only in the notices: {notices - libraries}; without a license: {libraries - notices}"
PYTHON

step "the reference has the commands and the settings"
expect "a subcommand" '^Usage: cairn log cursor reset' cat reference.md
expect "a setting" '--memory-limit' cat reference.md

step "a build from a source archive knows its commit"
commit=$(git --git-dir="$CAIRN_HOME/.git" rev-parse HEAD)
expect "the command line" "^cairn version: $version\+${commit:0:10}\$" "$unpacked/scripts/cairn" version
expect "the peer" "^cairn $version\+${commit:0:10}\$" "$unpacked/scripts/start-peer.sh" --version

say "passed: the release artifacts"
