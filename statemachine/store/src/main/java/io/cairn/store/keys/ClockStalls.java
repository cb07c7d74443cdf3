package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.ClockStall;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores the most recent {@link ClockStall}s in a row of the meta family, oldest first. The row holds a count, and then
 * the fields of each stall as varints.
 */
public final class ClockStalls {
    private static final Bytes KEY = Bytes.utf8("standstills");

    /**
     * The maximum number of stalls, which is small because each file of the Raft log archive contains all of them.
     * Beyond this number, the two oldest stalls are merged.
     */
    private static final int COUNT_MAX = 16;

    private ClockStalls() {}

    public static List<ClockStall> read(RowTable meta) {
        byte[] row = meta.row(KEY);
        return row == null
                ? List.of()
                : ByteReader.parseRow(
                        row,
                        in -> in.readList(() -> new ClockStall(
                                in.readVarint(), in.readVarint(), in.readVarint(), in.readVarint(), in.readVarint())));
    }

    /** Returns whether the last entry was part of a clock stall. */
    public static boolean isOngoing(RowTable meta) {
        return read(meta).stream().anyMatch(clockStall -> !clockStall.isOver());
    }

    /** Returns whether an entry with this wall-clock time begins or continues a clock stall. */
    public static boolean isBehind(long clockMillis, ClusterState before) {
        return clockMillis != 0 && clockMillis < before.timeMillis() - ClockStall.TOLERANCE.toMillis();
    }

    /**
     * Updates the stored clock stalls for an entry, and returns whether the stall is still ongoing. Call for an entry
     * that {@link #isBehind}, or while a stall {@link #isOngoing}.
     */
    public static boolean record(TableOverlay meta, long clockMillis, ClusterState before, ClusterState after) {
        List<ClockStall> all = new ArrayList<>(read(meta));
        ClockStall last = all.isEmpty() || all.get(all.size() - 1).isOver()
                ? new ClockStall(before.timeMillis(), clockMillis, Long.MAX_VALUE, before.revision(), before.revision())
                : all.remove(all.size() - 1);
        boolean ends = clockMillis > last.stoppedMillis();
        all.add(new ClockStall(
                last.stoppedMillis(),
                Math.min(last.earliestMillis(), clockMillis),
                ends ? clockMillis : Long.MAX_VALUE,
                last.firstRevision(),
                ends ? before.revision() : after.revision()));
        if (all.size() > COUNT_MAX) {
            all.add(0, span(all.remove(0), all.remove(0)));
        }
        meta.put(KEY, encode(all));
        return !ends;
    }

    private static ClockStall span(ClockStall first, ClockStall second) {
        long earliest = Math.min(first.earliestMillis(), second.earliestMillis());
        return new ClockStall(
                first.stoppedMillis(), earliest, second.latestMillis(), first.firstRevision(), second.lastRevision());
    }

    private static byte[] encode(List<ClockStall> all) {
        ByteWriter out = new ByteWriter().writeVarint(all.size());
        for (ClockStall one : all) {
            out.writeVarint(one.stoppedMillis())
                    .writeVarint(one.earliestMillis())
                    .writeVarint(one.latestMillis());
            out.writeVarint(one.firstRevision()).writeVarint(one.lastRevision());
        }
        return out.toArray();
    }
}
