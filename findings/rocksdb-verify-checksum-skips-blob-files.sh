#!/usr/bin/env bash
# RocksDB 11.14.0 (rocksdbjni): verifyChecksum() passes although a value in a blob file is corrupt, and
# getLiveFilesMetaData() does not list that file.
#
# Both cover the tables only. With blob files enabled, nearly all bytes of a database may be outside them, so a scrub
# that is built on either call checks almost nothing. Reading the value does verify it.
#
# The program below stores one value of 4 KiB in a blob file, flips one of its bits on the disk, and opens the database
# again:
#   live files with metadata: [sst]
#   verifyChecksum: passes
#   iterator: Corruption
# Workaround: iterate over the column family, and check the iterator's status.
#
# Needs Java 17 or newer and Maven. Exits with 0 if the behavior is reproduced.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

cat >pom.xml <<'XML'
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId>
  <artifactId>verify-skips-blob-files</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>org.rocksdb</groupId>
      <artifactId>rocksdbjni</artifactId>
      <version>11.14.0</version>
    </dependency>
  </dependencies>
</project>
XML
mvn -B -q dependency:copy-dependencies -DoutputDirectory=lib >&2

cat >Blobs.java <<'JAVA'
import java.nio.file.*;
import org.rocksdb.*;

public class Blobs {
    public static void main(String[] args) throws Exception {
        RocksDB.loadLibrary();
        Options options = new Options().setCreateIfMissing(true).setEnableBlobFiles(true).setMinBlobSize(1024);
        try (RocksDB db = RocksDB.open(options, "db")) {
            db.put("key".getBytes(), new byte[4096]);
            db.flush(new FlushOptions().setWaitForFlush(true));
        }
        Path blob = Files.list(Path.of("db")).filter(file -> file.toString().endsWith(".blob")).findFirst().orElseThrow();
        byte[] bytes = Files.readAllBytes(blob);
        bytes[bytes.length / 2] ^= 1;
        Files.write(blob, bytes);

        try (RocksDB db = RocksDB.open(options, "db");
                RocksIterator rows = db.newIterator()) {
            System.out.println("live files with metadata: "
                    + db.getLiveFilesMetaData().stream().map(file -> file.fileName().replaceAll(".*\\.", "")).toList());
            db.verifyChecksum();
            System.out.println("verifyChecksum: passes");
            rows.seekToFirst();
            try {
                rows.status();
            } catch (RocksDBException e) {
                System.out.println("iterator: " + e.getStatus().getCode());
            }
        }
    }
}
JAVA

java -cp 'lib/*' Blobs.java | tee seen
diff - seen <<'TEXT'
live files with metadata: [sst]
verifyChecksum: passes
iterator: Corruption
TEXT
