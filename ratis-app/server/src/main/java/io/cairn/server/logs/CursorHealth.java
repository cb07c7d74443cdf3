package io.cairn.server.logs;

import io.cairn.api.log.CursorState;
import io.cairn.server.rpc.LogErrors;
import io.cairn.store.logs.LogView;
import io.cairn.store.model.LogGap;
import java.time.Duration;

/**
 * The state of a cursor or queue. The metrics, the alerts, the command line and the page show it, and have no rules of their own.
 *
 * @param cause why the cursor needs attention, or empty if it does not
 */
record CursorHealth(CursorState state, String cause) {
    /** With the default backoff, this many attempts take 20 seconds. */
    private static final int FAILURES_MAX = 10;

    /** Longer than a handover, an election and any ordinary call of a handler. */
    private static final Duration STALL_MAX = Duration.ofMinutes(1);

    static CursorHealth of(CursorLag lag) {
        if (lag.gap().isPresent()) {
            String error = describe(lag.gap().get());
            return new CursorHealth(CursorState.NEEDS_RESET, error.substring(error.indexOf("; ") + 2));
        }
        if (lag.records() == 0 && lag.isComplete()) {
            return new CursorHealth(CursorState.CAUGHT_UP, "");
        }
        LogView.Queue queue = lag.queue();
        String obstacle = queue == null ? shardObstacle(lag) : jobObstacle(queue, lag.failures());
        if (!obstacle.isEmpty()) {
            return new CursorHealth(CursorState.BLOCKED, obstacle);
        }
        return lag.unattended().compareTo(STALL_MAX) >= 0
                ? new CursorHealth(
                        CursorState.NO_WORKERS,
                        "no worker has taken a job for " + lag.unattended().toSeconds() + " s")
                : new CursorHealth(CursorState.BEHIND, "");
    }

    static String describe(LogGap gap) {
        return String.valueOf(LogErrors.of(gap).getStatus().getDescription());
    }

    private static String shardObstacle(CursorLag lag) {
        if (lag.failures() >= FAILURES_MAX) {
            return "a record has failed " + lag.failures() + " times";
        }
        return lag.stalled().compareTo(STALL_MAX) >= 0
                ? "its consumer has not got past a record for " + lag.stalled().toSeconds() + " s"
                : "";
    }

    /** Returns what blocks a queue, or an empty string. A job that merely takes long delays no other. */
    static String jobObstacle(LogView.Queue queue, long failures) {
        if (queue.blocked() > 0) {
            return "a worker cannot commit its results";
        }
        if (queue.overdue() > 0) {
            return "a worker still runs a job after its deadline";
        }
        return failures >= FAILURES_MAX ? "a job has failed " + failures + " times" : "";
    }
}
