package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.store.auth.AuthTable;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.ClusterMetadataCodec;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.command.ClusterVersion;
import io.cairn.store.command.Versions;
import io.cairn.store.engine.HistoryCollector.CollectorRow;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.kv.RevisionTimes;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.StoredState;
import io.cairn.store.row.Family;
import io.cairn.store.session.Sessions;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Rows of the meta family.
 *
 * <pre>
 * format       varint: the cluster version, which decides all formats in this store
 * applied      fixed64 each: term, index, revision, compacted revision, time, checksum. Written with every entry
 * machine      version:varint name?      see {@link Versions}
 * membership   see {@link ClusterMetadataCodec}
 * origin + id  fixed64 each: incarnation, nonce, sequence. One row per peer: see {@link DedupEntry}
 * collected    see {@link CollectorRow}
 * lineage      see {@link LineageRow}
 * entry.limits see {@link EntryLimit}
 * auth.…       users and roles: see {@link AuthTable}
 * session.…    see {@link Sessions}
 * time.…       see {@link RevisionTimes}
 * </pre>
 */
public final class MetaRows {
    static final byte[] COLLECTED = ascii("collected");

    public static final byte[] FORMAT_ROW = ascii("format");
    public static final byte[] APPLIED = ascii("applied");
    public static final byte[] MEMBERSHIP = ascii("membership");
    private static final byte[] MACHINE = ascii("machine");
    private static final byte[] ORIGIN = ascii("origin");
    private static final byte[] AFTER_ORIGINS = ascii("origio");

    private MetaRows() {}

    /** Rejects a store format that this build does not support. */
    public static void checkFormat(Rows rows, String where) throws IOException {
        int format = format(rows.read(Family.META, FORMAT_ROW));
        if (format > ClusterVersion.latest()) {
            throw new IOException("the store in " + where + " has format " + format + ", this build knows up to "
                    + ClusterVersion.latest() + "; use the build that wrote it or a newer one");
        }
        ClusterVersion.requireReleased(format);
    }

    /** Parses the format row. A new, empty database has no such row, and counts as the oldest supported version. */
    private static int format(byte @Nullable [] row) {
        return row == null ? ClusterVersion.OLDEST : parse(row, in -> (int) in.readVarint());
    }

    public static StoreMetadata read(Rows rows) {
        byte[] applied = rows.read(Family.META, APPLIED);
        if (applied == null) {
            return StoreMetadata.EMPTY;
        }
        return parse(applied, MetaRows::readApplied)
                .with(clusterMetadata(rows.read(Family.META, MEMBERSHIP)), readOrigins(rows))
                .with(readVersions(rows));
    }

    private static StoreMetadata readApplied(ByteReader in) {
        EntryId entryId = readPosition(in);
        StoreMetadata read = StoreMetadata.EMPTY.withRevisions(in.readFixed64(), in.readFixed64());
        return read.at(entryId, in.readFixed64()).withChecksum((int) in.readFixed64());
    }

    private static Versions readVersions(Rows rows) {
        byte[] machine = rows.read(Family.META, MACHINE);
        return new Versions(
                format(rows.read(Family.META, FORMAT_ROW)),
                machine == null ? null : parse(machine, Versions.Machine::read));
    }

    public static ClusterMetadata clusterMetadata(byte @Nullable [] row) {
        return row == null ? ClusterMetadata.NONE : parse(row, ClusterMetadataCodec::decode);
    }

    private static EntryId readPosition(ByteReader in) {
        return new EntryId(in.readFixed64(), in.readFixed64());
    }

    /** Parses only the "applied" row, without the cluster metadata and the deduplication table. */
    public static StoredState state(byte @Nullable [] appliedRow) {
        return appliedRow == null
                ? new StoredState(
                        EntryId.START, StoreMetadata.EMPTY.revision(), StoreMetadata.EMPTY.compactedRevision())
                : parse(appliedRow, in -> new StoredState(readPosition(in), in.readFixed64(), in.readFixed64()));
    }

    private static DedupTable readOrigins(Rows rows) {
        Map<Long, DedupEntry> origins = new HashMap<>();
        try (Scan scan = rows.scan(Family.META, AFTER_ORIGINS)) {
            for (boolean more = scan.seek(ORIGIN); more; more = scan.next()) {
                byte[] key = scan.key();
                long id = parse(Arrays.copyOfRange(key, ORIGIN.length, key.length), ByteReader::readFixed64);
                origins.put(id, parse(scan.value(), in -> readOrigin(id, in)));
            }
        }
        return new DedupTable(origins);
    }

    private static DedupEntry readOrigin(long id, ByteReader in) {
        return new DedupEntry(id, in.readFixed64(), in.readFixed64(), in.readFixed64());
    }

    /** Adds the changed rows to the batch, and always the applied row. */
    @SuppressWarnings("ReferenceEquality") // Unchanged parts are the same objects, and this runs for every entry.
    public static void write(WriteBatch batch, ColumnFamilyHandle meta, StoreMetadata before, StoreMetadata after)
            throws RocksDBException {
        batch.put(meta, APPLIED, applied(after));
        if (after.clusterMetadata() != before.clusterMetadata()) {
            batch.put(meta, MEMBERSHIP, ClusterMetadataCodec.encode(after.clusterMetadata()));
        }
        if (after.origins() != before.origins()) {
            writeOrigins(batch, meta, before.origins(), after.origins());
        }
        if (after.versions() != before.versions()) {
            writeVersions(batch, meta, after.versions());
        }
    }

    private static void writeVersions(WriteBatch batch, ColumnFamilyHandle meta, Versions versions)
            throws RocksDBException {
        ByteWriter machine = new ByteWriter();
        Versions.Machine.write(machine, versions.machine());
        batch.put(meta, MACHINE, machine.toArray());
        batch.put(
                meta,
                FORMAT_ROW,
                new ByteWriter().writeVarint(versions.cluster()).toArray());
    }

    public static void writeFormat(WriteBatch batch, ColumnFamilyHandle meta) throws RocksDBException {
        batch.put(
                meta,
                FORMAT_ROW,
                new ByteWriter().writeVarint(ClusterVersion.OLDEST).toArray());
    }

    private static void writeOrigins(WriteBatch batch, ColumnFamilyHandle meta, DedupTable before, DedupTable after)
            throws RocksDBException {
        for (DedupEntry row : after.rows().values()) {
            if (!row.equals(before.row(row.origin()))) {
                batch.put(meta, originKey(row.origin()), originValue(row));
            }
        }
        for (DedupEntry row : before.rows().values()) {
            if (after.row(row.origin()) == null) {
                batch.delete(meta, originKey(row.origin()));
            }
        }
    }

    /** Returns whether the row is identical on peers that applied the same entries, regardless of local activity. */
    static boolean isReplicated(byte[] key) {
        return !Arrays.equals(key, APPLIED)
                && !Arrays.equals(key, COLLECTED)
                && !Arrays.equals(key, FORMAT_ROW)
                && !Bytes.unsafeWrap(key).startsWith(Bytes.unsafeWrap(ORIGIN));
    }

    private static byte[] applied(StoreMetadata metadata) {
        return new ByteWriter()
                .writeFixed64(metadata.lastEntry().term())
                .writeFixed64(metadata.lastEntry().index())
                .writeFixed64(metadata.revision())
                .writeFixed64(metadata.compactedRevision())
                .writeFixed64(metadata.timeMillis())
                .writeFixed64(metadata.checksum())
                .toArray();
    }

    private static byte[] originKey(long id) {
        return ByteBuffer.allocate(ORIGIN.length + Long.BYTES)
                .put(ORIGIN)
                .putLong(id)
                .array();
    }

    private static byte[] originValue(DedupEntry row) {
        return new ByteWriter()
                .writeFixed64(row.incarnation())
                .writeFixed64(row.nonce())
                .writeFixed64(row.sequence())
                .toArray();
    }

    /**
     * Parses a row. This build understands every valid row in the store, so a parse failure means corruption and causes
     * a {@link FaultException}.
     */
    public static <T> T parse(byte[] row, Function<ByteReader, T> reader) {
        try {
            return reader.apply(new ByteReader(row));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new FaultException("the store has a malformed row", e);
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
