#!/usr/bin/env bash
# RocksDB 11.8.1 (rocksdbjni from Maven Central): on x86-64, CRC-32C is computed in software, even if the processor has
# the instruction for it.
#
# One would expect the library to detect SSE 4.2 at run time, as the JDK does. Tables are not affected, because their
# default checksum is XXH3, but blob files always use CRC-32C. In a profile of bulk writes to blob files, that checksum
# took more CPU time than the write system calls.
#
# The program below opens a database on a processor that has SSE 4.2, and prints this line from RocksDB's info log:
#   Fast CRC32 supported: Not supported on x86
# Workaround: keep large values out of blob files, or build the native library for the target processor.
#
# Needs Linux on x86-64 with SSE 4.2, Java 17 or newer, and Maven. Exits with 0 if the behavior is reproduced.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cat >pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId>
  <artifactId>software-crc32c</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <version>11.8.1</version>
    </dependency>
  </dependencies>
</project>
XML
mvn -B -q dependency:copy-dependencies -DoutputDirectory=lib >&2

grep -qw sse4_2 /proc/cpuinfo

cat >Open.java <<'JAVA'
import org.rocksdb.*;

public class Open {
    public static void main(String[] args) throws Exception {
        RocksDB.loadLibrary();
        RocksDB.open(new Options().setCreateIfMissing(true), "db").close();
    }
}
JAVA

java -cp 'lib/*' Open.java
grep -o 'Fast CRC32 supported.*' db/LOG | tee seen
diff - seen <<'TEXT'
Fast CRC32 supported: Not supported on x86
TEXT
