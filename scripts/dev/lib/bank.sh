# shellcheck shell=bash
# Sourced after common.sh.

# bank_jar FILE: builds the example as described in docs/guides/deploy-machine.md. The jar is readable by every user.
bank_jar() (
  find_java javac
  classes=$(mktemp -d)
  trap 'rm -r "$classes"' EXIT
  "$JAVA_HOME/bin/javac" --release "$OLDEST_JDK" -cp "$CAIRN_DIST/lib/*" -d "$classes" "$CAIRN_HOME/conf/examples/Bank.java"
  "$JAVA_HOME/bin/jar" cf "$1" -C "$classes" .
  chmod a+r "$1"
)
