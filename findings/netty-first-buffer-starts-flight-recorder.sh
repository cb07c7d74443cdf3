#!/usr/bin/env bash
# Netty 4.2.17: the first buffer allocation initializes the JDK's Flight Recorder (JFR), even if no recording is active.
#
# Netty's allocators define JFR events, which are expected to cost nothing unless they are recorded. However, the first
# allocation registers the event classes, which loads and runs most of JFR. During server startup, this takes about
# 45 ms of CPU time on the thread that reads the first request (Java 25, a virtual machine with two cores).
#
# The program below allocates one buffer and counts the classes of the package jdk.jfr that the JVM has loaded by then:
#   98 with Java 17 and 114 with Java 25
#   16 and 6 with -Dio.netty.jfr.enabled=false
# Workaround: set that flag if startup time matters.
#
# Needs Java 17 or newer with the module jdk.jfr, Maven and a few seconds. Exits with 0 if the behavior is reproduced.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cat >pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId>
  <artifactId>buffer</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-buffer</artifactId>
      <version>4.2.17.Final</version>
    </dependency>
  </dependencies>
</project>
XML

cat >Buffer.java <<'JAVA'
import io.netty.buffer.ByteBufAllocator;

public class Buffer {
    public static void main(String[] arguments) {
        ByteBufAllocator.DEFAULT.directBuffer(100).release();
    }
}
JAVA

mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=classpath
javac -cp "$(cat classpath)" Buffer.java

# recorder_classes FLAG...
recorder_classes() {
  java "$@" -Xlog:class+load:file=loaded:none -cp "$(cat classpath):." Buffer 2>errors || { cat errors >&2; exit 1; }
  grep -c '^jdk\.jfr\.' loaded || true
}

default=$(recorder_classes)
off=$(recorder_classes -Dio.netty.jfr.enabled=false)
echo "classes of jdk.jfr that one buffer loads: $default, and $off with -Dio.netty.jfr.enabled=false"
if ((default < 3 * off)); then
  echo "Netty 4.2.17 behaves differently now" >&2
  exit 1
fi
