package io.cairn.system.cluster;

import io.cairn.store.offline.Inspection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Changes a row in the store of a stopped peer. RocksDB's checksums stay valid, so only a comparison of peers finds it. */
final class ForgedRow {
    private ForgedRow() {}

    /** Replaces the last byte of the row. */
    static void write(Path data, String family, String key, IntUnaryOperator lastByte)
            throws IOException, RocksDBException {
        RocksDB.loadLibrary();
        String live = Inspection.live(data.resolve("store")).toString();
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (Options options = new Options();
                RocksDB rocks = RocksDB.open(
                        live,
                        RocksDB.listColumnFamilies(options, live).stream()
                                .map(ColumnFamilyDescriptor::new)
                                .toList(),
                        handles)) {
            for (ColumnFamilyHandle handle : handles) {
                if (new String(handle.getName(), StandardCharsets.UTF_8).equals(family)) {
                    byte[] row = rocks.get(handle, key.getBytes(StandardCharsets.UTF_8));
                    row[row.length - 1] = (byte) lastByte.applyAsInt(row[row.length - 1]);
                    rocks.put(handle, key.getBytes(StandardCharsets.UTF_8), row);
                }
            }
            handles.forEach(ColumnFamilyHandle::close);
        }
    }
}
