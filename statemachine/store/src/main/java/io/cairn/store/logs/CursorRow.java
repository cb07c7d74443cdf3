package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.common.Shard;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.CursorClaim;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.DeadLetterRanges;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogSelector;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A named cursor.
 *
 * <pre>
 * key = 'u' ('l' | 'p') logs 0 name (0 shard:byte)?          'p' for a prefix
 * row = id (0 owner flags:byte claim? deadLetters? tag? redacted?)? epoch:varint after:varint removal?
 * </pre>
 *
 * <p>An epoch is never 0, so a 0 after the ID shows that the optional owner fields follow.
 * @param tag the tag of the records that the cursor consumes, or empty for all
 * @param epoch the sequence number at which the current consumer acquired the cursor
 * @param after the sequence number of the last record that was consumed
 * @param missed the last trim or deletion that removed records before the cursor consumed them, or null if there is
 *     none
 * @param redacted the sequence number of the first record that was redacted in this epoch, and that the consumer must
 *     read again before it may pass it. See {@link #NOT_TRACKED} and {@link #NONE_REDACTED}.
 */
record CursorRow(
        CursorId id,
        String tag,
        Owner owner,
        CursorClaim claim,
        DeadLetterRanges deadLetters,
        long epoch,
        long after,
        @Nullable LogRemoval missed,
        long redacted) {
    /** The cursor was acquired without a lease. Such an application reads and commits by rules of its own. */
    static final long NOT_TRACKED = 0;

    static final long NONE_REDACTED = Long.MAX_VALUE;

    /**
     * The owner of a cursor.
     *
     * @param user the user whose share the cursor counts against. It is empty for an administrator, and before cluster
     *     version 7.
     * @param holdsRetention whether the cursor protects the records that it has not consumed. It then blocks the
     *     deletion of the log, and delays trimming if the log's retention is set to wait for cursors
     * @param isReservation whether the row only stands for a cursor that its consumer has yet to create; see {@link ReserveCursor}
     */
    record Owner(String user, boolean holdsRetention, boolean isReservation) {
        static final Owner NONE = new Owner("", true, false);

        /** A cursor can delay the retention of its logs only with the consent of a user who may write those logs. */
        Owner acquiredBy(boolean isWriter) {
            return new Owner(user, holdsRetention || isWriter, isReservation);
        }
    }

    private static final int HOLDS_RETENTION = 1;
    private static final int HAS_CLAIM = 2;
    private static final int HAS_DEAD_LETTERS = 4;
    private static final int HAS_TAG = 8;
    private static final int HAS_EXACT_DEAD_LETTERS = 16;
    private static final int HAS_REDACTED = 32;
    private static final int IS_RESERVATION = 64;
    private static final Bytes OF_LOG = Bytes.utf8("l");
    private static final Bytes OF_PREFIX = Bytes.utf8("p");

    static Bytes key(CursorId id) {
        return UserDataRows.LOG_CURSOR.key(
                id.logs().isPrefix() ? OF_PREFIX : OF_LOG,
                Bytes.utf8(id.logs().text()).next(),
                Bytes.utf8(id.name()),
                id.logs().shard().count() == 1
                        ? Bytes.EMPTY
                        : Bytes.unsafeWrap(
                                new byte[] {0, (byte) id.logs().shard().index()}));
    }

    /** Returns the rows of all shards of a cursor, in order. A cursor that is not split has one row. */
    static List<CursorRow> shards(RowTable table, CursorId id) {
        CursorId whole = id.with(Shard.ALL);
        CursorRow only = load(table, whole);
        return only == null ? withKeyPrefix(table, key(whole).next(), Shard.COUNT_MAX) : List.of(only);
    }

    static @Nullable CursorRow load(RowTable table, CursorId id) {
        byte[] row = table.row(key(id));
        CursorRow cursor = row == null ? null : decode(row);
        // After a split, the key belongs to a shard with a higher count.
        return cursor != null && cursor.id.equals(id) ? cursor : null;
    }

    static List<CursorRow> all(RowTable table) {
        return withKeyPrefix(table, UserDataRows.LOG_CURSOR.key(), CursorRules.COUNT_MAX);
    }

    /**
     * Returns up to {@code limit} of the cursors on this log, including all shards of the cursors on a prefix of its name. The cost
     * barely depends on the number of other cursors.
     */
    static List<CursorRow> on(RowTable table, String log, int limit) {
        byte[] name = Bytes.utf8(log).unsafeArray();
        List<CursorRow> cursors = new ArrayList<>(withKeyPrefix(table, keyPrefix(OF_LOG, name), limit));
        Bytes end = Objects.requireNonNull(
                KeyRange.prefix(keyPrefix(OF_PREFIX, name)).end());
        for (int length = 0; length <= name.length && cursors.size() < limit; ) {
            List<Map.Entry<Bytes, byte[]>> next =
                    table.first(new KeyRange(keyPrefix(OF_PREFIX, Arrays.copyOf(name, length)), end), 1);
            if (next.isEmpty()) {
                break;
            }
            // Skip ahead to the longest prefix that the log's name shares with the next row. No shorter prefix that
            // remains to be checked has a cursor, because its row would have come first.
            byte[] prefix =
                    Bytes.utf8(decode(next.get(0).getValue()).id.logs().text()).unsafeArray();
            int shared = Arrays.equals(prefix, name) ? name.length : Arrays.mismatch(prefix, name);
            if (shared == prefix.length) {
                cursors.addAll(withKeyPrefix(table, keyPrefix(OF_PREFIX, prefix), limit - cursors.size()));
            }
            length = shared + 1;
        }
        return cursors;
    }

    private static Bytes keyPrefix(Bytes kind, byte[] logs) {
        return UserDataRows.LOG_CURSOR.key(kind, Bytes.unsafeWrap(logs).next());
    }

    private static List<CursorRow> withKeyPrefix(RowTable table, Bytes prefix, int limit) {
        return table.first(KeyRange.prefix(prefix), limit).stream()
                .map(row -> decode(row.getValue()))
                .toList();
    }

    private static CursorRow decode(byte[] row) {
        return ByteReader.parseRow(row, in -> {
            CursorId id = CursorId.read(in);
            long first = in.readVarint();
            String user = first == 0 ? in.readText() : "";
            int flags = first == 0 ? in.readByte() : HOLDS_RETENTION;
            Owner owner = new Owner(user, (flags & HOLDS_RETENTION) != 0, (flags & IS_RESERVATION) != 0);
            CursorClaim claim = (flags & HAS_CLAIM) == 0 ? CursorClaim.NONE : CursorClaim.read(in);
            DeadLetterRanges deadLetters = (flags & HAS_DEAD_LETTERS) == 0
                    ? DeadLetterRanges.NONE
                    : DeadLetterRanges.read(in, (flags & HAS_EXACT_DEAD_LETTERS) != 0);
            String tag = (flags & HAS_TAG) == 0 ? "" : in.readText();
            long redacted = (flags & HAS_REDACTED) == 0 ? NOT_TRACKED : in.readVarint();
            long epoch = first == 0 ? in.readVarint() : first;
            return new CursorRow(
                    id,
                    tag,
                    owner,
                    claim,
                    deadLetters,
                    epoch,
                    in.readVarint(),
                    in.remaining() > 0 ? LogRemoval.read(in) : null,
                    redacted);
        });
    }

    byte[] encode() {
        ByteWriter out = id.write(new ByteWriter());
        boolean hasClaim = !claim.equals(CursorClaim.NONE);
        boolean hasDeadLetters = !deadLetters.ranges().isEmpty();
        if (hasClaim || hasDeadLetters || !tag.isEmpty() || redacted != NOT_TRACKED || !owner.equals(Owner.NONE)) {
            out.writeVarint(0)
                    .writeText(owner.user())
                    .writeByte((owner.holdsRetention() ? HOLDS_RETENTION : 0)
                            | (owner.isReservation() ? IS_RESERVATION : 0)
                            | (hasClaim ? HAS_CLAIM : 0)
                            | (hasDeadLetters ? HAS_DEAD_LETTERS : 0)
                            | (tag.isEmpty() ? 0 : HAS_TAG)
                            | (deadLetters.hasExact() ? HAS_EXACT_DEAD_LETTERS : 0)
                            | (redacted == NOT_TRACKED ? 0 : HAS_REDACTED));
        }
        if (hasClaim) {
            claim.write(out);
        }
        if (hasDeadLetters) {
            deadLetters.write(out);
        }
        if (!tag.isEmpty()) {
            out.writeText(tag);
        }
        if (redacted != NOT_TRACKED) {
            out.writeVarint(redacted);
        }
        out.writeVarint(epoch).writeVarint(after);
        return (missed == null ? out : missed.write(out)).toArray();
    }

    /** Returns the reason why the cursor cannot continue without missing records, or null if it can continue. */
    @Nullable
    LogGap gap() {
        return missed == null ? null : missed.gap();
    }

    /** Returns whether this is the cursor of a single log that was deleted. */
    boolean isOrphan() {
        return missed != null && missed.stops(id.logs(), Long.MAX_VALUE);
    }

    /**
     * Returns the cursor at a new sequence number. If that number is at or after the last removed record,
     * {@link #missed} is cleared, because the consumer may have received those records before they were removed.
     */
    CursorRow movedTo(long sequence, boolean deadLetter) {
        return new CursorRow(
                id,
                tag,
                owner,
                claim.moved(deadLetter),
                deadLetters,
                epoch,
                sequence,
                missed != null && missed.stops(id.logs(), sequence) ? missed : null,
                redacted);
    }

    /**
     * Returns a sequence number up to which a log has no record that this cursor has yet to consume.
     *
     * @param through the sequence number beyond which the caller does not care
     */
    long passed(RowTable table, String log, long through) {
        return tag.isEmpty() || after >= through
                ? after
                : TaggedReader.of(table, LogSelector.log(log), tag)
                                .first(after, through, () -> {})
                                .orElse(through + 1)
                        - 1;
    }

    /** Returns the sequence number of the log's last record up to {@code through} that has this cursor's tag. There must be one. */
    long lastTagged(RowTable table, String log, long through) {
        return TaggedReader.of(table, LogSelector.log(log), tag).beforeLast(1, through, () -> {}) + 1;
    }

    /** @param passed the result of {@link #passed} before the removal */
    CursorRow missing(LogRemoval removal, long passed) {
        boolean counts = removal.stops(id.logs(), passed)
                && (missed == null || !isOrphan() && (!id.logs().isPrefix() || removal.through() > missed.through()));
        return counts ? new CursorRow(id, tag, owner, claim, deadLetters, epoch, after, removal, redacted) : this;
    }

    /** Returns the cursor of a queue at another sequence number. Only a reset or a skip clears {@link #missed}. */
    CursorRow at(long sequence) {
        return new CursorRow(id, tag, owner, claim, deadLetters, epoch, sequence, missed, redacted);
    }

    CursorRow missingJob(long sequence) {
        return new CursorRow(
                id,
                tag,
                owner,
                claim,
                deadLetters,
                epoch,
                after,
                new LogRemoval(
                        sequence, new LogGap(LogGap.Kind.JOB_REMOVED, id.logs().text(), sequence), 0),
                redacted);
    }

    CursorRow with(CursorClaim other) {
        return new CursorRow(id, tag, owner, other, deadLetters, epoch, after, missed, redacted);
    }

    CursorRow with(DeadLetterRanges other) {
        return new CursorRow(id, tag, owner, claim, other, epoch, after, missed, redacted);
    }

    CursorRow withRedacted(long sequence) {
        return new CursorRow(id, tag, owner, claim, deadLetters, epoch, after, missed, sequence);
    }

    /** Returns the sequence number of the first record that the consumer must read again, or {@link #NONE_REDACTED}. */
    long firstRedacted() {
        return redacted == NOT_TRACKED ? NONE_REDACTED : redacted;
    }

    /** Returns whether the cursor has yet to pass a record, and would deliver it. */
    boolean awaits(LogView.LogRecord record) {
        return record.sequence() > after
                && id.logs().matches(record.log())
                && (tag.isEmpty() || record.labels().tags().contains(tag));
    }

    /** See {@link Owner#acquiredBy}. */
    CursorRow acquiredBy(boolean isWriter) {
        return new CursorRow(id, tag, owner.acquiredBy(isWriter), claim, deadLetters, epoch, after, missed, redacted);
    }
}
