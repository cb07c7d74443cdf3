package io.cairn.chaos.check;

import io.cairn.chaos.history.LogCall.Append;
import io.cairn.chaos.history.LogCall.Stored;
import io.cairn.client.CairnException.Applied;
import java.time.Duration;
import java.util.List;

/**
 * Checks that the timestamps of a log's records never decrease, and that they stay close to the clients' clock even
 * while one peer's clock is wrong.
 */
final class TimeCheck {
    /**
     * The maximum difference between a record's timestamp and the clients' clock. Peers compare clocks through
     * messages, which faults delay for seconds. The injected clock jumps are up to an hour.
     */
    private static final long TOLERANCE_MILLIS = 30_000;

    private TimeCheck() {}

    static List<Violation> check(LogHistory log) {
        Findings findings = new Findings("time");
        long latest = Long.MIN_VALUE;
        for (Stored record : log.records()) {
            if (record.timeMillis() < latest) {
                findings.add("the time of " + log.name() + " went back from " + latest + " at " + record);
            }
            latest = record.timeMillis();
            Append append = log.appendOf(record);
            if (append != null && !isDuring(append, record.timeMillis())) {
                findings.add(
                        record + " is " + (record.timeMillis() - append.calledMillis()) + " ms from its call", append);
            }
        }
        return findings.all();
    }

    private static boolean isDuring(Append append, long timeMillis) {
        long after = timeMillis - append.calledMillis();
        long took = Duration.ofNanos(append.returned() - append.called()).toMillis();
        return after >= -TOLERANCE_MILLIS
                && (append.ending().applied() != Applied.YES || after <= took + TOLERANCE_MILLIS);
    }
}
