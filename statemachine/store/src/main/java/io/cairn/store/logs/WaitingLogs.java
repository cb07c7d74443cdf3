package io.cairn.store.logs;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.InternalLimit;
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

    /** Runs a timer of {@link #wakes}, and passes on the name of each log that no longer waits for its cursor. */
    void wake(Bytes timer, Consumer<String> resume) {
        CursorRow cursor = CursorRow.load(rows.table(), ByteReader.parseRow(timer.unsafeArray(), CursorId::read));
        KeyRange passed =
                upTo(timer, cursor == null || !cursor.owner().holdsRetention() ? Long.MAX_VALUE - 1 : cursor.after());
        List<Map.Entry<Bytes, byte[]>> logs = rows.table().first(passed, InternalLimit.STEP_ROWS.get());
        for (Map.Entry<Bytes, byte[]> log : logs) {
            byte[] key = log.getKey().unsafeArray();
            rows.delete(log.getKey());
            resume.accept(
                    Bytes.unsafeWrap(Arrays.copyOfRange(key, passed.start().length(), key.length))
                            .text());
        }
        if (logs.size() == InternalLimit.STEP_ROWS.get()) {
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
