package io.cairn.store.cluster;

import io.cairn.common.Bytes;
import io.cairn.store.engine.Rows;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.Restore;
import io.cairn.store.row.Family;
import java.util.List;
import java.util.stream.Stream;

/**
 * Encodes the restores that led to this cluster, newest first. The row holds a varint count, and then each field of
 * each restore as a fixed64.
 */
public final class LineageRow {
    public static final byte[] KEY = Bytes.utf8("lineage").unsafeArray();

    /**
     * The maximum number of restores in the row. Older restores are dropped, so that the lineage fits into the small
     * {@code state} file of a backup.
     */
    private static final int RESTORES_MAX = 32;

    private LineageRow() {}

    public static List<Restore> read(Rows rows) {
        byte[] row = rows.read(Family.META, KEY);
        return row == null ? List.of() : ByteReader.parseRow(row, LineageRow::decode);
    }

    private static List<Restore> decode(ByteReader in) {
        return List.copyOf(
                in.readList(() -> new Restore(in.readFixed64(), in.readFixed64(), in.readFixed64(), in.readFixed64())));
    }

    public static byte[] encode(Restore newest, List<Restore> earlier) {
        List<Restore> lineage = Stream.concat(Stream.of(newest), earlier.stream())
                .limit(RESTORES_MAX)
                .toList();
        ByteWriter out = new ByteWriter().writeVarint(lineage.size());
        for (Restore restore : lineage) {
            out.writeFixed64(restore.sourceCluster())
                    .writeFixed64(restore.sourceRevision())
                    .writeFixed64(restore.firstRevision())
                    .writeFixed64(restore.millis());
        }
        return out.toArray();
    }
}
