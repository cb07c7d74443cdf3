package io.cairn.store.logs;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.RestorePause;
import io.cairn.store.timer.Timers;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The records that would expire and the timers that would fire immediately, because they became due while no cluster
 * was running.
 *
 * @param logs the number of logs that have records older than their retention
 * @param records the number of those records
 * @param timers the number of the state machine's timers and of delayed appends that are due
 * @param names the names of the first of those logs, longest overdue first
 */
public record Overdue(long logs, long records, long timers, List<String> names) {
    /** The maximum number of names. It is enough to show in one line which applications are affected. */
    private static final int NAMES_MAX = 10;

    public Overdue {
        names = List.copyOf(names);
    }

    /**
     * Counts the records and timers that are overdue at the given time.
     *
     * @param limit the number of logs, and of timers, at which counting stops
     */
    static Overdue at(RowTable table, long nowMillis, long limit) {
        AtomicLong logs = new AtomicLong();
        AtomicLong records = new AtomicLong();
        AtomicLong timers = new AtomicLong();
        SortedSet<Map.Entry<Long, String>> longest =
                new TreeSet<>(Map.Entry.<Long, String>comparingByKey().thenComparing(Map.Entry.comparingByValue()));
        // The timers of the logs do not tell, because a log that waits for a cursor has none.
        table.scan(UserDataRows.LOG_HEAD.range(KeyRange.all()), (key, row) -> {
            LogHead log = PrefixRetention.resolve(
                    table, LogHead.decode(UserDataRows.name(key).text(), row));
            long age = log.retention().ageMillis();
            long expired =
                    age == 0 ? 0 : RetentionCheck.of(log, nowMillis, true).expired(table);
            if (expired > 0) {
                longest.add(Map.entry(Chunk.at(table, log, log.first()).timeMillis() + age, log.name()));
            }
            if (longest.size() > NAMES_MAX) {
                longest.removeLast();
            }
            records.addAndGet(expired);
            return logs.addAndGet(Long.signum(expired)) < limit;
        });
        Timers.visitDue(table, UserDataRows.MACHINE_TIMER, nowMillis, timer -> timers.incrementAndGet() < limit);
        Timers.visitDue(table, UserDataRows.DELAY_TIMER, nowMillis, timer -> timers.incrementAndGet() < limit);
        return new Overdue(
                logs.get(),
                records.get(),
                timers.get(),
                longest.stream().map(Map.Entry::getValue).toList());
    }

    /**
     * Pauses retention if any record is overdue, and timers if any timer is overdue. Call when a restored cluster is
     * created.
     */
    public static void hold(TableOverlay table, long nowMillis) {
        Overdue any = at(table, nowMillis, 1);
        new RestorePause(any.logs > 0, any.timers > 0).save(table);
    }
}
