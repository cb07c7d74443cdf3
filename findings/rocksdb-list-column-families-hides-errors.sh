#!/usr/bin/env bash
# RocksDB 11.14.0 (rocksdbjni): listColumnFamilies() declares RocksDBException, but returns an empty list if it cannot
# read the database.
#
# A caller that opens the database with that list gets an IllegalArgumentException about the default column family,
# which hides the cause. A caller that interprets an empty list as "no database yet" mistakes a corrupt directory for a
# new one.
#
# The program below lists the families of a database, deletes its MANIFEST, and tries again:
#   intact: 1
#   without MANIFEST: 0
#   open with that list: IllegalArgumentException
#   open with the default family: RocksDBException
# Workaround: every database has the default family, so treat an empty list as a failure, and open that family to learn
# the cause.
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
  <artifactId>list-hides-errors</artifactId>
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

cat >Families.java <<'JAVA'
import java.nio.file.*;
import java.util.*;
import org.rocksdb.*;

public class Families {
    public static void main(String[] args) throws Exception {
        RocksDB.loadLibrary();
        Options options = new Options().setCreateIfMissing(true);
        RocksDB.open(options, "db").close();
        System.out.println("intact: " + RocksDB.listColumnFamilies(options, "db").size());

        Files.delete(Path.of("db", Files.readString(Path.of("db", "CURRENT")).strip()));
        List<byte[]> names = RocksDB.listColumnFamilies(options, "db");
        System.out.println("without MANIFEST: " + names.size());
        System.out.println("open with that list: " + open(names));
        System.out.println("open with the default family: " + open(List.of(RocksDB.DEFAULT_COLUMN_FAMILY)));
    }

    static String open(List<byte[]> names) {
        List<ColumnFamilyDescriptor> families = names.stream().map(ColumnFamilyDescriptor::new).toList();
        try (RocksDB db = RocksDB.openReadOnly(new DBOptions(), "db", families, new ArrayList<>())) {
            return "opens";
        } catch (RocksDBException | IllegalArgumentException e) {
            return e.getClass().getSimpleName();
        }
    }
}
JAVA

java -cp 'lib/*' Families.java | tee seen
diff - seen <<'TEXT'
intact: 1
without MANIFEST: 0
open with that list: IllegalArgumentException
open with the default family: RocksDBException
TEXT
