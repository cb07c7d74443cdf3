package io.cairn.client.internal.engine;

import io.cairn.api.etcd.RequestOp;
import io.cairn.api.log.JobSettlement;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a task ends.
 *
 * @param delay the time until the next attempt, after RETRY and RELEASE
 * @param cause why the record is a dead letter, or the outage for which it is released
 */
record Ending(
        Task task,
        JobSettlement.Verdict verdict,
        Duration delay,
        List<RequestOp> operations,
        @Nullable Throwable cause) {
    static Ending complete(Task task, List<RequestOp> operations) {
        return new Ending(task, JobSettlement.Verdict.COMPLETE, Duration.ZERO, operations, null);
    }

    static Ending deadLetter(Task task, RequestOp append, Throwable cause) {
        return new Ending(task, JobSettlement.Verdict.DEAD_LETTER, Duration.ZERO, List.of(append), cause);
    }

    static Ending retry(Task task, Duration delay) {
        return new Ending(task, JobSettlement.Verdict.RETRY, delay, List.of(), null);
    }

    /** Returns the record without a failed attempt. */
    static Ending release(Task task, Duration delay, @Nullable Throwable outage) {
        return new Ending(task, JobSettlement.Verdict.RELEASE, delay, List.of(), outage);
    }

    boolean isDeadLetter() {
        return verdict == JobSettlement.Verdict.DEAD_LETTER;
    }

    /** Returns whether no further attempt follows. */
    boolean isFinal() {
        return verdict == JobSettlement.Verdict.COMPLETE || isDeadLetter();
    }
}
