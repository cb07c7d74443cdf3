package io.cairn.chaos.check;

import io.cairn.chaos.cluster.JournalMachine;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.LogCall;
import io.cairn.chaos.history.LogCall.Append;
import io.cairn.chaos.history.LogCall.Append.Way;
import io.cairn.chaos.history.LogCall.Extent;
import io.cairn.chaos.history.LogCall.Read;
import io.cairn.chaos.history.LogCall.Read.Reader;
import io.cairn.chaos.history.LogCall.Stored;
import io.cairn.chaos.history.LogCall.Trim;
import io.cairn.client.CairnException.Applied;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The goals that the log clients must reach in a run. Without these goals, the checks could pass for lack of evidence.
 */
public final class LogProgress {
    private static final Map<String, Predicate<LogCall>> GOALS = new TreeMap<>();

    static {
        for (Way way : Way.values()) {
            if (way != Way.BAD_COMMAND) {
                goal(
                        "an append " + way,
                        Append.class,
                        append -> append.way() == way && append.ending().applied() == Applied.YES);
            }
        }
        for (String error : List.of("WRONG_POSITION", "REJECTED", "MACHINE_FAILED")) {
            goal(
                    error,
                    Append.class,
                    append -> append.ending().applied() == Applied.NO
                            && append.ending().error().startsWith(error));
        }
        goal(
                "a fenced append",
                Append.class,
                append -> append.ending().applied() == Applied.NO
                        && append.ending().error().isEmpty());
        goal("a trim", Trim.class, trim -> trim.applied() == Applied.YES && trim.before() > 0);
        goal("a retention", Trim.class, trim -> trim.applied() == Applied.YES && trim.retained() > 0);
        goal("an info", Extent.class, extent -> extent.first() > 0);
        goal("a query", Extent.class, extent -> extent.first() == 0);
        goal(
                "a read",
                Read.class,
                read -> read.reader() == Reader.TO_END && !read.records().isEmpty());
        goal("TRIMMED", Read.class, read -> read.firstLeft() > 0);
        goal(
                "a timer that a subscriber sees",
                Read.class,
                read -> read.reader() == Reader.FOLLOWER
                        && read.records().stream()
                                .anyMatch(record ->
                                        TimerCheck.verb(record.value()).equals(JournalMachine.FIRED)));
    }

    private LogProgress() {}

    private static <C extends LogCall> void goal(String name, Class<C> kind, Predicate<C> reached) {
        GOALS.put(name, call -> kind.isInstance(call) && reached.test(kind.cast(call)));
    }

    /** Returns the names of the goals that no call has reached since the given time. */
    public static List<String> missing(History history, long since) {
        List<LogCall> calls = history.all(LogCall.class).stream()
                .filter(call -> call.returned() > since)
                .toList();
        return GOALS.entrySet().stream()
                .filter(goal -> calls.stream().noneMatch(goal.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Returns whether any timer has neither fired nor been cancelled.
     *
     * @param journal the state machine's journal, starting at its first record
     */
    public static boolean hasPendingTimers(List<Stored> journal) {
        return new TimerCheck(journal).hasPending();
    }
}
