#!/usr/bin/env bash
# Follows the docs of the last release with this build, as a user does after an upgrade: last-docs.sh [PART...]
#   sessions  runs the console blocks against this build's peers, with the release's command line and with this build's
#   java      runs the Java blocks with the release's client and with this build's, and those that embed peers
# Needs the ports of n1 to n5, a checkout that Maven has built with its tests, and the prerequisites of last-release.sh.
#
# In the templates in last-docs/, the line "@ PAGE-NUMBER [SED_SCRIPT]" stands for that Java block of the release.
set -euo pipefail
# shellcheck source=../../lib/common.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../lib/common.sh"
# shellcheck source=../lib/expect.sh
source "$CAIRN_HOME/scripts/dev/lib/expect.sh"
# shellcheck source=../lib/transcript.sh
source "$CAIRN_HOME/scripts/dev/lib/transcript.sh"

readonly TEMPLATES=$CAIRN_HOME/scripts/dev/test/last-docs
readonly REPOSITORY=$HOME/.m2/repository

require_build
find_java javac
RELEASE=$("$CAIRN_HOME/scripts/dev/install/last-release.sh")
readonly RELEASE
declare -A home=([release]=$RELEASE [current]=$CAIRN_DIST)
declare -A jars=([release]="$RELEASE/ratis-app/target/cairn/lib/*" [current]="$CAIRN_DIST/lib/*")

work=$(realpath "$(mktemp -d)")
cd "$work"
# The pages start peers with this build's scripts, and give them the user's copies of the examples.
ln -s "$CAIRN_DIST/scripts" scripts
ln -s "$RELEASE/conf" conf
export CAIRN_DATA=$work/data CAIRN_MEMORY_LIMIT=256MiB
unset CAIRN_ENDPOINTS CAIRN_USER

purge() { scripts/stop-cluster.sh --purge >/dev/null; }

clean_up() {
  local code=$?
  ((code == 0)) || { warn "failed; the last lines of each log:"; tail -n 20 "$CAIRN_DATA"/*.log >&2 2>/dev/null || true; }
  purge || true
  rm -rf "$work"
  exit "$code"
}
trap clean_up EXIT

# ---- Shell sessions ----

# sessions BUILD: runs the sessions with the command line of that build.
sessions() {
  local PATH=${home[$1]}/scripts:$PATH page
  step "the sessions on logs and state machines, with the $1 command line"
  scripts/start-cluster.sh --state-machine=conf/examples/Bank.java >/dev/null
  # A cursor has one more field. That is compatible, because a client must ignore fields that it does not know.
  sed 's/"shards":1}/"shards":1,"state":"CAUGHT_UP"}/' "$RELEASE"/docs/{guides,reference}/logs.md >logs.md
  if [[ $1 == current ]]; then
    in_changelog --skip-removed
    sed -i 's/mailer --since=-1h$/& --skip-removed/' logs.md
  fi
  diff_transcript logs.md
  run_transcript "$RELEASE/docs/guides/state-machines.md"
  purge
  for page in records queues; do
    step "the session of $page.md, with the $1 command line"
    scripts/start-cluster.sh >/dev/null
    cp "$RELEASE/docs/guides/$page.md" .
    # This build's purge says what it has not checked.
    [[ $1 == release ]] || sed -i "/^n3: clear$/a Not checked: the data directories of removed members, and the peers' log files" "$page.md"
    diff_transcript "$page.md"
    purge
  done
  for page in README.md docs/tutorial.md; do
    step "the session of $page, with the $1 command line"
    # Backups stay with this build's command line; see backups below.
    sed '/cairn backup /!s|scripts/cairn|cairn|g' "$RELEASE/$page" >"${page##*/}"
    run_transcript "${page##*/}"
    purge
  done
}

part_sessions() {
  # go-and-python.md is left out, because it runs neither Cairn's client nor its command line, and needs Go and Python.
  ! (cd "$RELEASE" && grep -rl '^ *```console' README.md docs) \
    | grep -vxE 'README.md|docs/(tutorial|(guides|reference)/logs|guides/(records|queues|state-machines|go-and-python)).md' \
    || die "the sessions of these pages do not run"
  sessions release
  sessions current
}

# ---- Java examples ----

# Writes each Java block of the release to blocks/PAGE-NUMBER, and to unused/ until a source file takes it.
extract_blocks() {
  mkdir -p blocks src/docs
  find "$RELEASE/README.md" "$RELEASE/docs" -name '*.md' -exec awk '
    FNR == 1 { page = FILENAME; gsub(/.*\/|\.md$/, "", page) }
    /^ *```/ { file = $1 == "```java" ? "blocks/" page "-" (++count[page]) : ""; next }
    file { print >file }' {} +
  cp -r blocks unused
}

# block PAGE-NUMBER [SED_SCRIPT]
block() {
  sed "${2:-}" "blocks/$1"
  rm -f "unused/$1"
}

# source_file CLASS: saves standard input as that class, with the imports that the pages leave out.
source_file() { { say 'package docs;'; cat "$TEMPLATES/imports.in"; sed '/^package /d'; } >"src/docs/$1.java"; }

splice() {
  local line
  while IFS= read -r line; do
    if [[ $line =~ ^\ *@\ ([^ ]+)\ ?(.*) ]]; then
      block "${BASH_REMATCH[1]}" "${BASH_REMATCH[2]}"
    else
      say "$line"
    fi
  done
}

write_sources() {
  local template class
  extract_blocks
  for template in "$TEMPLATES"/*.java.in; do
    class=$(basename "$template" .java.in)
    splice <"$template" | source_file "$class"
  done
  block README-2 | source_file Tickets
  block state-machines-2 | source_file Jobs
  block typed-machines-1 | source_file Reservations
  block replica-1 | source_file Seats
  block tools-1 >Restore.java
  source_file Bank <conf/examples/Bank.java
  # The commands of Orders share one JVM here, so none of them may close the client.
  sed 's/try (client) //; s/private \(static final CairnClient\)/\1/' conf/examples/Orders.java | source_file Orders
  source_file Reminders <"$RELEASE/ratis-app/junit/src/test/java/io/cairn/junit/examples/Reminders.java"
  [[ -z $(ls unused) ]] || die "no template runs these Java blocks: $(ls unused)"
}

# property POM NAME
property() { sed -n "s|.*<$2>\(.*\)</$2>.*|\1|p" "$1"; }

# artifacts VERSION GROUP_DIRECTORY/ARTIFACT...: prints the class path of jars that the build has downloaded.
artifacts() {
  local artifact jar
  for artifact in "${@:2}"; do
    jar=$REPOSITORY/$artifact/$1/${artifact##*/}-$1.jar
    [[ -e $jar ]] || die "$jar is missing; run: scripts/test.sh"
    printf '%s:' "$jar"
  done
}

junit_path() {
  artifacts "$(property "$CAIRN_HOME/pom.xml" junit.version)" \
    org/junit/jupiter/junit-jupiter-{api,engine} org/junit/platform/junit-platform-{commons,engine,launcher}
  printf '%s:' "$REPOSITORY"/org/{opentest4j,apiguardian}/*/*/*.jar
}

spring_path() {
  local boot bom
  boot=$(property "$CAIRN_HOME/pom.xml" spring-boot.version)
  bom=$REPOSITORY/org/springframework/boot/spring-boot-dependencies/$boot/spring-boot-dependencies-$boot.pom
  artifacts "$boot" org/springframework/boot/spring-boot{,-autoconfigure}
  artifacts "$(property "$bom" spring-framework.version)" org/springframework/spring-{aop,beans,context,core,expression}
  artifacts "$(property "$bom" commons-logging.version)" commons-logging/commons-logging
}

# compile DIRECTORY CLASS_PATH SOURCE...
compile() {
  "$JAVA_HOME/bin/javac" -J-XX:TieredStopAtLevel=1 --release "$OLDEST_JDK" -proc:none -d "$1" -cp "$2" -sourcepath src "${@:3}"
}

# run CLASS_PATH CLASS ARGUMENT...
run() {
  timeout 600 "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -Xmx1g --enable-native-access=ALL-UNNAMED \
    -Dlogback.configurationFile="$CAIRN_HOME/conf/logback-cli.xml" -cp "$@"
}

# examples CLASS_PATH CLASS: hides the log of a successful run, because some examples provoke warnings.
examples() {
  run "$1" "docs.$2" >"$work/examples.log" 2>&1 || die "$2 failed: $(<"$work/examples.log")"
  grep 'checks passed$' "$work/examples.log"
}

# client_examples COMPILED_WITH RUN_WITH: leaves the cluster running.
client_examples() {
  step "the client's examples, compiled with the $1 jars and run with the $2 jars"
  purge
  scripts/start-cluster.sh --state-machine="$1.jar" 1 >/dev/null
  examples "$1:$junit${jars[$2]}" ClientExamples
}

# in_changelog CODE...: checks that the section of this version has upgrade steps with this code.
in_changelog() {
  local code
  for code in "$@"; do
    awk -v code="\`$code\`" '/^## / { section++ } section == 1 && index($0, code) { found = 1 } END { exit !found }' \
      "$CAIRN_HOME/CHANGELOG.md" || die "CHANGELOG.md has no step with $code"
  done
}

# The release cannot open a store of this cluster version, which is a documented break. This needs a running cluster.
backups() {
  local restore=(Restore.java backups http://127.0.0.1:2380)
  step "backups, and the program of tools.md, need the step of the changelog"
  in_changelog 'cairn backup' cairn-tools
  expect_failure "the release's command line" 'has format 10' "$RELEASE/scripts/cairn" backup save rejected
  scripts/cairn backup save backups >/dev/null
  purge
  expect_failure "the release's library" 'has format 10' run "${jars[release]}" "${restore[@]}" rejected/n1
  expect "the upgraded library" '^restored revision [0-9]+$' run "${jars[current]}" "${restore[@]}" data/n1
  scripts/start-cluster.sh 1 >/dev/null
  expect "the restored key" '^hello$' scripts/cairn get greeting
  purge
}

part_java() {
  local build junit spring libraries
  write_sources
  junit=$(junit_path)
  spring=$(spring_path)
  libraries=$spring$junit$(printf '%s:' "$CAIRN_HOME"/ratis-app/{embedded,junit,spring}/target/classes)${jars[current]}

  for build in release current; do
    compile "$build" "$junit${jars[$build]}" src/docs/{ClientExamples,DeadLetters}.java
    mkdir -p "$build/META-INF/services"
    say docs.Machines >"$build/META-INF/services/io.cairn.statemachine.StateMachine"
    "$JAVA_HOME/bin/jar" --create --file "$build.jar" -C "$build" .
  done
  client_examples release release
  expect "an old dead letter" '^tea$' run "release:${jars[current]}" docs.DeadLetters
  client_examples release current
  client_examples current current
  expect "a new dead letter" '^tea$' run "release:${jars[release]}" docs.DeadLetters
  backups

  step "the examples of embedded peers, JUnit and Spring"
  compile library "$libraries" src/docs/LibraryExamples.java
  (cd library && examples ".:$libraries" LibraryExamples)
}

(($# > 0)) || set -- sessions java
for part in "$@"; do
  [[ $part == sessions || $part == java ]] || die "unknown part $part; usage: last-docs.sh [sessions] [java]" 2
  "part_$part"
done
say "passed: the docs of the last release ($*)"
