# shellcheck shell=bash
# Builds of other commits. Sourced after common.sh.

# build_commit COMMIT: prints the directory of a build of that commit. It is kept in target/.
build_commit() {
  local home=$CAIRN_HOME/target/build-$1
  if [[ ! -e $home/built ]]; then
    warn "building $1"
    mkdir -p "$home"
    git -C "$CAIRN_HOME" archive "$1" | tar -x -C "$home" || die "this needs the commit $1; is the clone shallow?"
    (require_maven && cd "$home" && mvn -B -q -Dmaven.test.skip -DskipPackages -pl '!ratis-app/spring,!:cairn-conformance' package >&2) \
      || die "the build of $1 failed"
    touch "$home/built"
  fi
  say "$home"
}
