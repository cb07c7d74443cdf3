#!/usr/bin/env bash
# Apache Ratis 3.3.1: with raft.server.log.preallocated.size set to 0, every byte of the log is still written twice.
#
# The setting is only a minimum. Whenever an entry would extend the file, Ratis first fills the entry's space with zeros
# and then overwrites them. It skips the zeros only if the file is already long enough, and a sparse file suffices.
#
# The program below writes 64 entries of 64 KiB to a segment, and counts the bytes that it passes to write(2):
#   preallocated size 0: 2.0 bytes written for each byte
#   the same, into a file that was extended: 1.0 bytes written for each byte
#
# Needs Linux, Java 17 or newer and Maven. Exits with 0 if the behavior is reproduced.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cat >pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId>
  <artifactId>zeros-without-preallocation</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.apache.ratis</groupId>
      <artifactId>ratis-server</artifactId>
      <version>3.3.1</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>2.0.17</version>
    </dependency>
  </dependencies>
</project>
XML
mvn -B -q dependency:copy-dependencies -DoutputDirectory=lib >&2

cat >Zeros.java <<'JAVA'
import java.io.*;
import java.nio.ByteBuffer;
import java.nio.file.*;
import java.util.Locale;
import org.apache.ratis.proto.RaftProtos.*;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

public class Zeros {
    public static void main(String[] args) throws Exception {
        write("preallocated size 0", new File("plain"), false);
        write("the same, into a file that was extended", new File("extended"), true);
    }

    static void write(String label, File file, boolean extend) throws Exception {
        long before = written();
        try (var segment = new SegmentedRaftLogOutputStream(file, false, 8 << 20, 0, ByteBuffer.allocateDirect(1 << 20));
                var same = new RandomAccessFile(file, "rw")) {
            if (extend) {
                same.setLength(8 << 20);
            }
            for (int index = 0; index < 64; index++) {
                var data = StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(new byte[64 << 10]));
                segment.write(LogEntryProto.newBuilder().setTerm(1).setIndex(index).setStateMachineLogEntry(data).build());
                segment.flush();
            }
        }
        System.out.printf(Locale.ROOT, "%s: %.1f bytes written for each byte%n", label, (written() - before) / (double) file.length());
    }

    static long written() throws IOException {
        return Long.parseLong(Files.readAllLines(Path.of("/proc/self/io")).get(1).split(" ")[1]);
    }
}
JAVA

java -cp 'lib/*' Zeros.java | tee seen
diff - seen <<'TEXT'
preallocated size 0: 2.0 bytes written for each byte
the same, into a file that was extended: 1.0 bytes written for each byte
TEXT
