package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.CursorId;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.Timers;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * The logs whose retention waits for a cursor on a prefix, ordered by the record that the cursor must pass. They cost
 * nothing while the cursor stands still. A change of the cursor schedules one timer, which resumes the retention of the
 * logs that no longer wait.
 *
 * <pre>
 * key = 'b' length:varint cursor sequence:fixed64 log          cursor: see {@link CursorId#write}; the row is empty
 * </pre>
 */
final class WaitingLogs {
    private final LogRows rows;
    private final Timers wakes;
    private final long nowMillis;

    WaitingLogs(LogRows rows, long nowMillis) {
        this.rows = rows;
        this.wakes = new Timers(rows.table(), UserDataRows.LOG_WAKE, rows.budget());
        this.nowMillis = nowMillis;
    }

    /** Lets a log wait until the cursor has passed this sequence number. */
    void add(CursorId cursor, long sequence, String log) {
        Bytes key = key(timerOf(cursor), sequence, log);
        if (rows.table().row(key) == null) {
            rows.put(key, new byte[0]);
        }
    }

    /** Call when a cursor on a prefix has been saved or deleted. The delay lets a busy consumer free many records at once. */
    void changed(CursorId cursor) {
        Bytes timer = timerOf(cursor);
        if (wakes.dueMillis(timer) == Timers.NEVER
                && !rows.table().first(upTo(timer, Long.MAX_VALUE - 1), 1).isEmpty()) {
            wakes.schedule(timer, nowMillis + RetentionRules.WAIT_MILLIS.get());
        }
    }

    /** Resumes all logs of a deleted cursor, because one that is created in its place may never get the records that they wait for. */
    void deleted(CursorId cursor) {
        KeyRange all = upTo(timerOf(cursor), Long.MAX_VALUE - 1);
        if (!rows.table().first(all, 1).isEmpty()) {
            resumeFrom(cursor, all.start());
        }
    }

    private void resumeFrom(CursorId cursor, Bytes key) {
        wakes.schedule(
                Bytes.unsafeWrap(cursor.write(new ByteWriter()).writeBytes(key).toArray()), nowMillis);
    }

    /** Runs a timer, and passes on the name of each log that no longer waits for its cursor. */
    void wake(Bytes timer, int logsMax, Consumer<String> resume) {
        ByteReader in = new ByteReader(timer.unsafeArray());
        CursorId id = CursorId.read(in);
        boolean wasDeleted = in.remaining() > 0;
        CursorRow cursor = wasDeleted ? null : CursorRow.load(rows.table(), id);
        KeyRange passed = upTo(
                timerOf(id), cursor == null || !cursor.owner().holdsRetention() ? Long.MAX_VALUE - 1 : cursor.after());
        List<Map.Entry<Bytes, byte[]>> logs =
                rows.table().first(wasDeleted ? new KeyRange(in.readBytes(), passed.end()) : passed, logsMax);
        for (Map.Entry<Bytes, byte[]> log : logs) {
            byte[] key = log.getKey().unsafeArray();
            rows.delete(log.getKey());
            resume.accept(
                    Bytes.unsafeWrap(Arrays.copyOfRange(key, passed.start().length(), key.length))
                            .text());
        }
        if (logs.size() < logsMax) {
            return;
        }
        if (wasDeleted) {
            resumeFrom(id, logs.getLast().getKey().next());
        } else {
            wakes.schedule(timer, nowMillis);
        }
    }

    private static Bytes timerOf(CursorId cursor) {
        return Bytes.unsafeWrap(cursor.write(new ByteWriter()).toArray());
    }

    private static KeyRange upTo(Bytes cursor, long sequence) {
        return new KeyRange(key(cursor, 0, ""), key(cursor, sequence + 1, ""));
    }

    private static Bytes key(Bytes cursor, long sequence, String log) {
        return UserDataRows.LOG_WAITING.key(
                Bytes.unsafeWrap(new ByteWriter()
                        .writeBytes(cursor)
                        .writeFixed64(sequence)
                        .toArray()),
                Bytes.utf8(log));
    }
}
