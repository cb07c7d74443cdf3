package io.cairn.store.state;

import io.cairn.common.Bytes;
import io.cairn.store.cluster.ClusterMetadata;
import io.cairn.store.cluster.ClusterMetadataCodec;
import io.cairn.store.cluster.DedupTable;
import io.cairn.store.engine.AppliedRow;
import io.cairn.store.engine.Rows;
import io.cairn.store.engine.Scan;
import io.cairn.store.keys.HistoryCollector;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.Versions;
import io.cairn.store.row.Family;
import io.cairn.store.row.RowSink;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Rows of the meta family.
 *
 * <pre>
 * format       varint: the cluster version, which decides all formats in this store
 * applied      see {@link AppliedRow}
 * machine      version:varint name?      see {@link Versions}
 * membership   see {@link ClusterMetadataCodec}
 * origin + id  fixed64 each: incarnation, nonce, sequence. One row per peer: see {@link DedupEntry}
 * collected    see {@link HistoryCollector}
 * lineage      see {@code LineageRow}
 * entry.limits see {@code EntryLimitRow}
 * auth.…       users and roles: see {@code AuthTable}
 * session.…    see {@code Sessions}
 * time.…       see {@code RevisionTimes}
 * </pre>
 */
public final class MetaRows {

    public static final byte[] FORMAT_ROW = ascii("format");

    public static final byte[] MEMBERSHIP = ascii("membership");
    private static final byte[] MACHINE = ascii("machine");
    private static final byte[] ORIGIN = ascii("origin");
    private static final byte[] AFTER_ORIGINS = ascii("origio");

    private MetaRows() {}

    /** Rejects a store format that this build does not support. */
    public static void checkFormat(Rows rows, String where) throws IOException {
        ClusterVersion.requireKnown(format(rows.read(Family.META, FORMAT_ROW)), "the store in " + where);
    }

    /** Parses the format row. A new, empty database has no such row, and counts as the oldest supported version. */
    private static int format(byte @Nullable [] row) {
        return row == null ? ClusterVersion.OLDEST : ByteReader.parseRow(row, in -> (int) in.readVarint());
    }

    public static StoreMetadata read(Rows rows) {
        byte[] applied = rows.read(Family.META, AppliedRow.KEY);
        return applied == null
                ? StoreMetadata.EMPTY
                : StoreMetadata.of(AppliedRow.decode(applied))
                        .with(clusterMetadata(rows.read(Family.META, MEMBERSHIP)), readOrigins(rows))
                        .with(readVersions(rows));
    }

    private static Versions readVersions(Rows rows) {
        byte[] machine = rows.read(Family.META, MACHINE);
        return new Versions(
                format(rows.read(Family.META, FORMAT_ROW)),
                machine == null ? null : ByteReader.parseRow(machine, Versions.Machine::read));
    }

    public static ClusterMetadata clusterMetadata(byte @Nullable [] row) {
        return row == null ? ClusterMetadata.NONE : ByteReader.parseRow(row, ClusterMetadataCodec::decode);
    }

    private static DedupTable readOrigins(Rows rows) {
        Map<Long, DedupEntry> origins = new HashMap<>();
        try (Scan scan = rows.scan(Family.META, AFTER_ORIGINS)) {
            for (boolean more = scan.seek(ORIGIN); more; more = scan.next()) {
                byte[] key = scan.key();
                long id = ByteReader.parseRow(
                        Arrays.copyOfRange(key, ORIGIN.length, key.length), ByteReader::readFixed64);
                origins.put(id, ByteReader.parseRow(scan.value(), in -> readOrigin(id, in)));
            }
        }
        return new DedupTable(origins);
    }

    private static DedupEntry readOrigin(long id, ByteReader in) {
        return new DedupEntry(id, in.readFixed64(), in.readFixed64(), in.readFixed64());
    }

    /** Adds the changed rows to the batch, and always the applied row. */
    @SuppressWarnings("ReferenceEquality") // Unchanged parts are the same objects, and this runs for every entry.
    public static void write(RowSink batch, StoreMetadata before, StoreMetadata after) {
        batch.put(Family.META, AppliedRow.KEY, after.applied().encode());
        if (after.clusterMetadata() != before.clusterMetadata()) {
            batch.put(Family.META, MEMBERSHIP, ClusterMetadataCodec.encode(after.clusterMetadata()));
        }
        if (after.origins() != before.origins()) {
            writeOrigins(batch, before.origins(), after.origins());
        }
        if (after.versions() != before.versions()) {
            writeVersions(batch, after.versions());
        }
    }

    private static void writeVersions(RowSink batch, Versions versions) {
        ByteWriter machine = new ByteWriter();
        Versions.Machine.write(machine, versions.machine());
        batch.put(Family.META, MACHINE, machine.toArray());
        batch.put(
                Family.META,
                FORMAT_ROW,
                new ByteWriter().writeVarint(versions.cluster()).toArray());
    }

    public static void writeFormat(RowSink batch) {
        batch.put(
                Family.META,
                FORMAT_ROW,
                new ByteWriter().writeVarint(ClusterVersion.OLDEST).toArray());
    }

    private static void writeOrigins(RowSink batch, DedupTable before, DedupTable after) {
        for (DedupEntry row : after.rows().values()) {
            if (!row.equals(before.row(row.origin()))) {
                batch.put(Family.META, originKey(row.origin()), originValue(row));
            }
        }
        for (DedupEntry row : before.rows().values()) {
            if (after.row(row.origin()) == null) {
                batch.put(Family.META, originKey(row.origin()), null);
            }
        }
    }

    /** Returns whether the row is identical on peers that applied the same entries, regardless of local activity. */
    static boolean isReplicated(byte[] key) {
        return !Arrays.equals(key, AppliedRow.KEY)
                && !Arrays.equals(key, HistoryCollector.PROGRESS_KEY)
                && !Arrays.equals(key, FORMAT_ROW)
                && !Bytes.unsafeWrap(key).startsWith(Bytes.unsafeWrap(ORIGIN));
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

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
