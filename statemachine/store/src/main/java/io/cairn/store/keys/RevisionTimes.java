package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.cluster.LineageRow;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.ClockStall;
import io.cairn.store.model.Restore;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Records the second in which each revision was created, according to the time of its entry.
 *
 * <p>The first entry of each second writes a row of the meta family. The row's key is "time." followed by the next
 * revision with all bits flipped, so newer revisions sort first. Its value is the second as a varint. If no key
 * changes, the next second overwrites that row. A seek to a revision's key therefore finds the row with its second. For
 * example, with rows for revisions 10 and 25, a seek for revision 17 finds the row of revision 10. The row of revision
 * 0 holds the second in which recording began.
 */
public final class RevisionTimes {
    private static final Bytes PREFIX = Bytes.utf8("time.");
    private static final @Nullable Bytes END = KeyRange.prefix(PREFIX).end();
    private static final long BEGINNING = 0;
    private static final long SECOND_MILLIS = 1000;

    private final KeyRows rows;

    public RevisionTimes(KeyRows rows) {
        this.rows = rows;
    }

    /** The result of {@link #revisionAt}. */
    public sealed interface Lookup {
        record Found(long revision) implements Lookup {}

        /**
         * No single revision can be determined for the time.
         *
         * @param reason a one-line explanation for the user
         */
        record Unknown(String reason) implements Lookup {}
    }

    private record Row(long revision, Instant second) {}

    /** Updates the time rows for an entry. Reads rows only if the entry compacts the history. */
    public static void record(TableOverlay meta, ClusterState before, ClusterState after) {
        if (!isRecorded(after)) {
            return;
        }
        long second = after.timeMillis() / SECOND_MILLIS;
        if (!isRecorded(before)) {
            put(meta, BEGINNING, second);
        }
        if (!isRecorded(before) || second != before.timeMillis() / SECOND_MILLIS) {
            put(meta, before.revision() + 1, second);
        }
        if (after.compactedRevision() != before.compactedRevision()) {
            discardCompacted(meta, before.compactedRevision(), after.compactedRevision());
        }
    }

    private static boolean isRecorded(ClusterState metadata) {
        return metadata.timeMillis() != 0;
    }

    private static void put(TableOverlay meta, long revision, long second) {
        meta.put(key(revision), new ByteWriter(Long.BYTES).writeVarint(second).toArray());
    }

    /**
     * Deletes the time rows of compacted revisions, but only once per hour of history, since every range deletion slows
     * the family's reads until the next flush.
     */
    private static void discardCompacted(TableOverlay meta, long compactedBefore, long compacted) {
        Optional<Row> oldest = covering(meta, compacted);
        Optional<Instant> hourBefore = covering(meta, compactedBefore).map(RevisionTimes::hour);
        if (oldest.isPresent() && !oldest.map(RevisionTimes::hour).equals(hourBefore)) {
            meta.discard(new KeyRange(key(oldest.get().revision()).next(), END));
        }
    }

    private static Instant hour(Row row) {
        return row.second().truncatedTo(ChronoUnit.HOURS);
    }

    /**
     * Returns the start of the second in which a revision was created. The result is empty if the revision does not
     * exist yet, or is older than the first recorded time. It may also be empty if the revision is compacted. Costs one
     * seek.
     */
    public Optional<Instant> timeOf(long revision) {
        return covering(rows.stored().meta(), revision)
                .filter(row -> row.revision() != BEGINNING && revision <= rows.revision())
                .map(Row::second);
    }

    /**
     * Rounds the time down to a whole second, and returns the newest revision that was created before then. Returns the
     * current revision for a time in the future. Costs a binary search of the uncompacted revisions, with one seek per
     * step.
     */
    public Lookup revisionAt(Instant time) {
        Instant second = time.truncatedTo(ChronoUnit.SECONDS);
        long oldest = Math.max(1, rows.compactedRevision());
        long revision = lastBefore(second, oldest);
        if (revision < oldest || covering(rows.stored().meta(), revision).isEmpty()) {
            return new Lookup.Unknown(tooEarly(second, revision + 1));
        }
        for (Restore restore : LineageRow.read(rows.stored())) {
            if (restore.firstRevision() == revision && !second.isAfter(restoredAt(restore))) {
                return new Lookup.Unknown("the state at " + second + " is not known: the cluster was restored at "
                        + restoredAt(restore) + " from older data");
            }
        }
        for (ClockStall clockStall : clockStalls()) {
            long low = Math.min(revision, clockStall.firstRevision());
            long high = Math.max(revision, clockStall.lastRevision());
            if (clockStall.contains(second) && low < high) {
                return new Lookup.Unknown(clockStall.explain(second, low, high)
                        + ". Specify a revision instead. `cairn history KEY` lists the revisions of a key");
            }
        }
        return new Lookup.Found(revision);
    }

    /** Returns the clock stalls, oldest first. During a clock stall, times do not reflect the order of writes. */
    public List<ClockStall> clockStalls() {
        return ClockStalls.read(rows.stored().meta());
    }

    /**
     * Finds the last revision before the given second by binary search, or returns {@code oldest - 1} if there is none.
     * Revisions without a time row count as older than all others.
     */
    private long lastBefore(Instant second, long oldest) {
        long before = oldest - 1;
        long notBefore = rows.revision() + 1;
        while (notBefore - before > 1) {
            long middle = before + (notBefore - before) / 2;
            if (covering(rows.stored().meta(), middle)
                    .map(row -> row.second().isBefore(second))
                    .orElse(true)) {
                before = middle;
            } else {
                notBefore = middle;
            }
        }
        return before;
    }

    /**
     * Returns the explanation for a time that precedes all known revisions.
     *
     * @param next the oldest revision that is known to be too late
     */
    private String tooEarly(Instant second, long next) {
        Optional<Row> row = covering(rows.stored().meta(), next);
        if (row.isPresent() && row.get().revision() != BEGINNING && next == rows.compactedRevision()) {
            return "the history at " + second + " is compacted; the oldest revision is " + next;
        }
        return "no revision is known for " + second + ": "
                + row.map(first -> "times are recorded from " + first.second().plusSeconds(1) + " on")
                        .orElse("snapshot files have no times")
                + "; name a revision instead";
    }

    private static Instant restoredAt(Restore restore) {
        return Instant.ofEpochMilli(restore.millis()).truncatedTo(ChronoUnit.SECONDS);
    }

    /** Returns the newest time row at or before a revision. */
    private static Optional<Row> covering(RowTable meta, long revision) {
        return meta.first(new KeyRange(key(Math.max(BEGINNING, revision)), END), 1).stream()
                .findFirst()
                .map(row -> new Row(
                        ~row.getKey().asReadOnlyBuffer().getLong(PREFIX.length()),
                        Instant.ofEpochSecond(ByteReader.parseRow(row.getValue(), ByteReader::readVarint))));
    }

    private static Bytes key(long revision) {
        return Bytes.unsafeWrap(ByteBuffer.allocate(PREFIX.length() + Long.BYTES)
                .put(PREFIX.unsafeArray())
                .putLong(~revision)
                .array());
    }
}
