package io.cairn.chaos.check;

import io.cairn.chaos.cluster.JournalMachine;
import io.cairn.chaos.history.LogCall.Stored;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks timers by replaying the journal of {@link JournalMachine}. A timer must fire exactly once, and not before it
 * is due according to the log's timestamps. A cancelled timer must not fire. All other timers must have fired by the
 * end of the run.
 */
final class TimerCheck {
    private final Findings findings = new Findings("timers");

    /** When each pending timer is due. */
    private final Map<String, Long> pending = new TreeMap<>();

    /** Replays the journal up to the first record that no client has read. */
    TimerCheck(Iterable<Stored> journal) {
        long position = 1;
        for (Stored record : journal) {
            if (record.position() != position++) {
                break;
            }
            replay(record);
        }
    }

    static List<Violation> check(LogHistory log) {
        TimerCheck check = new TimerCheck(log.records());
        if (log.isFinal() && check.hasPending()) {
            check.findings.add("these timers, with their due times, never fired: " + check.pending);
        }
        return check.findings.all();
    }

    /** Returns the verb of a journal record, or an empty string for any other record. */
    static String verb(String record) {
        String[] words = record.split(" ", -1);
        return words.length > 1 ? words[1] : "";
    }

    boolean hasPending() {
        return !pending.isEmpty();
    }

    private void replay(Stored record) {
        String[] words = record.value().split(" ", -1);
        switch (verb(record.value())) {
            case JournalMachine.SCHEDULE -> pending.put(words[3], record.timeMillis() + Long.parseLong(words[4]));
            case JournalMachine.CANCEL -> pending.remove(words[3]);
            case JournalMachine.FIRED -> fired(record, words[2]);
            default -> {}
        }
    }

    private void fired(Stored record, String timer) {
        Long due = pending.remove(timer);
        if (due == null) {
            findings.add("a timer fired again, or after it was cancelled: " + record);
        } else if (record.timeMillis() < due) {
            findings.add("a timer that was due at " + due + " fired early: " + record);
        }
    }
}
