#!/usr/bin/env bash
# RocksDB 11.8.1 (rocksdbjni): with atomic flush, a waiting flush, a checkpoint and close can all return while a
# memtable is unwritten, and report no error.
#
# It happens when an earlier flush is still running and includes a column family that has not been written to since.
# DBImpl::AtomicFlushMemTables lists the memtable numbers to wait for in the order of a hash map, and pairs them with
# the column families in another order, so one family waits for the number of another. Without a write-ahead log, the
# checkpoint lacks the writes of that memtable, and close loses them.
#
# The program below writes 100 keys to one family and 1 to another, starts a flush that a rate limiter slows down, and
# writes 50 more to the first:
#   flush: immutable memtables left
#   checkpoint: 101 of 151 keys
#   close: 101 of 151 keys
# RocksDB 11.14.0 does not show it.
# Workaround: flush again until the property rocksdb.num-immutable-mem-table is 0 in every family.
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
  <artifactId>flush-returns-early</artifactId>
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

cat >Flushes.java <<'JAVA'
import java.util.*;
import org.rocksdb.*;

public class Flushes {
    static final Random RANDOM = new Random(1);
    static List<ColumnFamilyHandle> families;

    public static void main(String[] args) throws Exception {
        RocksDB.loadLibrary();
        try (RocksDB db = flushing("flushed")) {
            db.flush(new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true), families);
            long left = db.getLongProperty(families.get(0), "rocksdb.num-immutable-mem-table");
            System.out.println("flush: " + (left > 0 ? "immutable memtables left" : "complete"));
        }
        try (RocksDB db = flushing("source")) {
            Checkpoint.create(db).createCheckpoint("checkpoint");
        }
        System.out.println("checkpoint: " + keys("checkpoint") + " of 151 keys");
        flushing("closed").closeE();
        System.out.println("close: " + keys("closed") + " of 151 keys");
    }

    static RocksDB open(String path) throws Exception {
        DBOptions options = new DBOptions().setCreateIfMissing(true).setCreateMissingColumnFamilies(true)
                .setAtomicFlush(true).setRateLimiter(new RateLimiter(1 << 20));
        ColumnFamilyOptions family = new ColumnFamilyOptions().setMaxWriteBufferNumber(3);
        families = new ArrayList<>();
        return RocksDB.open(options, path, List.of(
                new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, family),
                new ColumnFamilyDescriptor("other".getBytes(), family)), families);
    }

    static RocksDB flushing(String path) throws Exception {
        RocksDB db = open(path);
        put(db, 0, 100);
        put(db, 1, 1);
        db.flush(new FlushOptions().setWaitForFlush(false), families);
        put(db, 0, 50);
        return db;
    }

    static void put(RocksDB db, int family, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            byte[] value = new byte[10_000];
            RANDOM.nextBytes(value);
            db.put(families.get(family), new WriteOptions().setDisableWAL(true), Arrays.copyOf(value, 16), value);
        }
    }

    static int keys(String path) throws Exception {
        int count = 0;
        try (RocksDB db = open(path)) {
            for (ColumnFamilyHandle family : families) {
                try (RocksIterator rows = db.newIterator(family)) {
                    for (rows.seekToFirst(); rows.isValid(); rows.next()) {
                        count++;
                    }
                }
            }
        }
        return count;
    }
}
JAVA

java -cp 'lib/*' Flushes.java | tee seen
diff - seen <<'TEXT'
flush: immutable memtables left
checkpoint: 101 of 151 keys
close: 101 of 151 keys
TEXT
