package io.cairn.store.logs;

import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import io.cairn.store.timer.RestorePause;
import io.cairn.store.timer.Timers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What would expire or fire at once, because its time has passed while no cluster ran.
 *
 * @param logs the logs that have records older than their retention
 * @param records the number of those records
 * @param timers the state machine's timers that are due
 * @param names the first of those logs, longest overdue first
 */
public record Overdue(long logs, long records, long timers, List<String> names) {
    /** Enough to show which applications are concerned, in one line. */
    private static final int NAMES_MAX = 10;

    public Overdue {
        names = List.copyOf(names);
    }

    /** @param limit the number of logs, and of timers, at which counting stops */
    static Overdue at(RowTable table, long nowMillis, long limit) {
        AtomicLong logs = new AtomicLong();
        AtomicLong records = new AtomicLong();
        AtomicLong timers = new AtomicLong();
        List<String> names = new ArrayList<>();
        Timers.visitDue(table, UserDataRows.LOG_EXPIRY, nowMillis, timer -> {
            LogHead log = LogHead.load(table, timer.id().text());
            long expired = RetentionCheck.of(log, nowMillis, true).expired(table);
            if (expired > 0 && names.size() < NAMES_MAX) {
                names.add(log.name());
            }
            records.addAndGet(expired);
            return logs.addAndGet(Long.signum(expired)) < limit;
        });
        Timers.visitDue(table, UserDataRows.MACHINE_TIMER, nowMillis, timer -> timers.incrementAndGet() < limit);
        return new Overdue(logs.get(), records.get(), timers.get(), names);
    }

    /** Holds back each kind of which something is overdue when a restored cluster begins. */
    public static void hold(TableOverlay table, long nowMillis) {
        Overdue any = at(table, nowMillis, 1);
        new RestorePause(any.logs > 0, any.timers > 0).save(table);
    }
}
