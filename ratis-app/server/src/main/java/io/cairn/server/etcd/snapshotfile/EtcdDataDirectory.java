package io.cairn.server.etcd.snapshotfile;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.api.etcd.WalEntry;
import io.cairn.api.etcd.WalRecord;
import io.cairn.server.etcd.snapshotfile.bolt.BoltFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The data directory of an etcd member. Its database can stand in for a snapshot only if the member has stopped
 * cleanly: etcd acknowledges a write once it is in the write-ahead log, and saves the database later. The format of the
 * write-ahead log is that of {@code server/storage/wal} in etcd 3.7. Nothing is changed in the directory.
 */
public record EtcdDataDirectory(Path root) {
    private static final long ENTRY_RECORD = 2;

    /** The type of an ordinary entry, as opposed to a membership change, which is irrelevant to a new cluster. */
    private static final int NORMAL_ENTRY = 0;

    /**
     * Extracts the length from a record's header word. The top byte encodes the padding, and is ignored because the
     * padding can be computed from the length.
     */
    private static final long LENGTH_MASK = -1L >>> Byte.SIZE;

    /** Returns whether the path is an etcd data directory. */
    public boolean exists() {
        return Files.isRegularFile(database());
    }

    /**
     * Verifies that the database contains all writes, and returns its path. The file has no trailing SHA-256.
     *
     * @param warnings the receiver of warnings about data that the database never holds, such as v2 keys
     * @throws IOException with a one-line message for the operator, if the database may lack writes
     */
    public Path completeDatabase(Consumer<String> warnings) throws IOException {
        // List the segments first, because that detects a running etcd. Its database could otherwise be reported as
        // corrupt.
        List<Path> segments = segments();
        try (BoltFile database = BoltFile.open(database())) {
            Log log = new Log(consistentIndex(database));
            for (Path segment : segments) {
                read(segment, log);
            }
            if (log.unsaved().mayBeMissingFrom(database)) {
                throw incomplete("its write-ahead log has entries up to index " + log.after.lastKey()
                        + ", but its database only up to index " + log.saved);
            }
            Optional<String> v2 = log.v2Key.isPresent() ? log.v2Key : V2Keys.in(root.resolve("member/snap"));
            v2.ifPresent(key -> warnings.accept("keys of etcd's v2 API, such as " + key
                    + ", are not imported; if they are still needed, write them through the v3 API"));
        }
        return database();
    }

    /**
     * The parts of etcd's write-ahead log that the import needs: the entries after the database's index, and a v2 key,
     * if any.
     */
    private static final class Log {
        private final long saved;
        private final NavigableMap<Long, ByteString> after = new TreeMap<>();
        private Optional<String> v2Key = Optional.empty();

        Log(long saved) {
            this.saved = saved;
        }

        void add(WalEntry entry) throws InvalidProtocolBufferException {
            // An entry overwrites all previously logged entries at or above its index.
            after.tailMap(entry.getIndex()).clear();
            if (entry.getType() != NORMAL_ENTRY) {
                return;
            }
            if (entry.getIndex() > saved) {
                after.put(entry.getIndex(), entry.getData());
            }
            if (v2Key.isEmpty()) {
                v2Key = V2Keys.in(entry.getData());
            }
        }

        UnsavedRequests unsaved() throws InvalidProtocolBufferException {
            UnsavedRequests requests = new UnsavedRequests();
            for (ByteString entry : after.values()) {
                requests.add(entry);
            }
            return requests;
        }
    }

    private Path database() {
        return root.resolve("member/snap/db");
    }

    private static long consistentIndex(BoltFile database) throws IOException {
        byte[] index = SnapshotReader.table(database, Schema.META).get(Schema.CONSISTENT_INDEX);
        return index == null || index.length != Long.BYTES ? 0 : Schema.number(index);
    }

    private List<Path> segments() throws IOException {
        Path directory = root.resolve("member/wal");
        try (Stream<Path> files = Files.isDirectory(directory) ? Files.list(directory) : Stream.empty()) {
            List<Path> segments = files.filter(file -> file.toString().endsWith(".wal"))
                    .sorted()
                    .toList();
            if (segments.isEmpty()) {
                throw incomplete("it has no write-ahead log in member/wal");
            }
            requireUnlocked(segments.get(segments.size() - 1));
            return segments;
        }
    }

    private void requireUnlocked(Path segment) throws IOException {
        try (FileChannel file = FileChannel.open(segment)) {
            if (file.tryLock(0, Long.MAX_VALUE, true) == null) {
                throw new IOException("an etcd is running on " + root + "; stop it, or use 'etcdctl snapshot save'");
            }
        }
    }

    private void read(Path segment, Log log) throws IOException {
        try (FileChannel file = FileChannel.open(segment)) {
            read(file.map(FileChannel.MapMode.READ_ONLY, 0, file.size()).order(ByteOrder.LITTLE_ENDIAN), log);
        } catch (InvalidProtocolBufferException | IndexOutOfBoundsException | ArithmeticException unreadable) {
            throw incomplete(segment.getFileName() + " is truncated or corrupt");
        }
    }

    /** Reads the records of one segment, up to the zeros that follow the last record. */
    private static void read(ByteBuffer segment, Log log) throws InvalidProtocolBufferException {
        int at = 0;
        while (at < segment.limit() && segment.getLong(at) != 0) {
            int length = Math.toIntExact(segment.getLong(at) & LENGTH_MASK);
            WalRecord record = WalRecord.parseFrom(segment.slice(at + Long.BYTES, length));
            if (record.getType() == ENTRY_RECORD) {
                log.add(WalEntry.parseFrom(record.getData()));
            }
            at += Long.BYTES + length + Math.floorMod(-length, Long.BYTES);
        }
    }

    private IOException incomplete(String why) {
        return new IOException("importing " + root + " could lose writes: " + why
                + ". Start etcd, run 'etcdctl snapshot save' and import the snapshot. To accept the loss instead, run"
                + " 'cairn import etcd' with --skip-hash-check on " + database());
    }
}
