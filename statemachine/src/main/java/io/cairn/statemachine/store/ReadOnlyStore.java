package io.cairn.statemachine.store;

import io.cairn.statemachine.FaultException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Read-only access to a database. */
final class ReadOnlyStore {
    static {
        NativeLibrary.load();
    }

    private static final List<byte[]> META_FAMILIES = List.of(Family.DEFAULT.label(), Family.META.label());

    private ReadOnlyStore() {}

    private interface Reader<T> {
        T read(RocksDB rocks, ColumnFamilyHandle meta) throws RocksDBException;
    }

    static StoredState state(Path files) throws IOException {
        return read(files, META_FAMILIES, ReadOnlyStore::state);
    }

    static Inspection inspect(Path files) throws IOException {
        return read(files, META_FAMILIES, (rocks, meta) -> new Inspection(state(rocks, meta), membership(rocks, meta)));
    }

    private static StoredState state(RocksDB rocks, ColumnFamilyHandle meta) throws RocksDBException {
        return MetaRows.state(rocks.get(meta, MetaRows.appliedKey()));
    }

    private static Membership membership(RocksDB rocks, ColumnFamilyHandle meta) throws RocksDBException {
        byte @Nullable [] row = rocks.get(meta, MetaRows.membershipKey());
        return row == null ? Membership.NONE : MetaRows.parse(row, MembershipCodec::decode);
    }

    /**
     * Reads every block of every table and compares it with its checksum.
     *
     * @throws FaultException names what is corrupt
     */
    static void verify(Path files) throws IOException {
        List<byte[]> all;
        try (Options options = new Options()) {
            all = RocksDB.listColumnFamilies(options, files.toString());
        } catch (RocksDBException e) {
            throw RocksFailures.opening(files, e);
        }
        read(files, all, (rocks, first) -> {
            rocks.verifyChecksum();
            return files;
        });
    }

    /** @param labels of the families to open; the last is that of the meta rows, if it matters */
    private static <T> T read(Path files, List<byte[]> labels, Reader<T> reader) throws IOException {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        // Pass options to every descriptor; otherwise it allocates its own, which leak.
        try (DBOptions options = new DBOptions();
                ColumnFamilyOptions plain = new ColumnFamilyOptions();
                RocksDB rocks = RocksDB.openReadOnly(options, files.toString(), families(labels, plain), handles)) {
            return reader.read(rocks, handles.get(handles.size() - 1));
        } catch (RocksDBException e) {
            throw RocksFailures.opening(files, e);
        }
    }

    private static List<ColumnFamilyDescriptor> families(List<byte[]> labels, ColumnFamilyOptions options) {
        return labels.stream()
                .map(label -> new ColumnFamilyDescriptor(label, options))
                .toList();
    }
}
