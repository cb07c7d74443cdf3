package io.cairn.store.rocksdb;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * One of the {@link BlobFiles}.
 *
 * @param number the file's number; a newer file has a higher number
 * @param garbageBytes the size of the records that are no longer referenced
 */
public record BlobFile(long number, long liveBytes, long garbageBytes) {
    private static final int NAME_DIGITS_MIN = 6;

    /** A line of the property {@code rocksdb.sstables}. The Java API has no other way to describe a blob file. */
    private static final Pattern LINE =
            Pattern.compile("blob_file_number: (\\d+) .*total_blob_bytes: (\\d+) .*garbage_blob_bytes: (\\d+)");

    String name() {
        String digits = Long.toString(number);
        return "0".repeat(Math.max(0, NAME_DIGITS_MIN - digits.length())) + digits + ".blob";
    }

    /** Returns the files of a family, oldest first. */
    public static List<BlobFile> list(RocksDB rocks, ColumnFamilyHandle family) throws RocksDBException {
        return LINE.matcher(rocks.getProperty(family, "rocksdb.sstables"))
                .results()
                .map(line -> {
                    long garbage = Long.parseLong(line.group(3));
                    return new BlobFile(
                            Long.parseLong(line.group(1)), Long.parseLong(line.group(2)) - garbage, garbage);
                })
                .sorted(Comparator.comparingLong(BlobFile::number))
                .toList();
    }
}
