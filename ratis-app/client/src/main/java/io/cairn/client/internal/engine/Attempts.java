package io.cairn.client.internal.engine;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.LogRecord;
import io.cairn.client.NonRetryableException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/** Turns the outcomes of tasks into endings, and remembers what the cluster does not store about the records that have failed. */
final class Attempts {
    /** Bounds the memory. Forgetting a record only repeats a call of the handler. */
    private static final int REMEMBERED_MAX = 4096;

    /** A slow record gets more time, so that it is finished eventually. The bound keeps one that hangs from taking over its worker. */
    private static final int TIMEOUT_DOUBLINGS_MAX = 3;

    /**
     * @param attempt the last attempt that has failed here
     * @param timeouts how many attempts have exceeded their deadline
     * @param rejection why the operations of that attempt were rejected
     * @param givenUp why the record is a dead letter, which could not be stored yet
     */
    private record Memory(
            int attempt,
            int timeouts,
            @Nullable CairnException rejection,
            @Nullable Throwable givenUp) {}

    private static final Memory NONE = new Memory(0, 0, null, null);

    private final Settings settings;
    private final Problems problems;
    private final SequencedMap<Long, Memory> memories = new LinkedHashMap<>();

    Attempts(Settings settings, Problems problems) {
        this.settings = settings;
        this.problems = problems;
    }

    private Memory memory(Task task) {
        return task.attempt == 1 ? NONE : memories.getOrDefault(task.sequence(), NONE);
    }

    private void remember(
            Task task, int moreTimeouts, @Nullable CairnException rejection, @Nullable Throwable givenUp) {
        memories.putLast(
                task.sequence(), new Memory(task.attempt, memory(task).timeouts() + moreTimeouts, rejection, givenUp));
        if (memories.size() > REMEMBERED_MAX) {
            memories.pollFirstEntry();
        }
    }

    Duration timeout(Task task) {
        int doublings = Math.min(memory(task).timeouts(), TIMEOUT_DOUBLINGS_MAX);
        return doublings == 0
                ? settings.handlerTimeout()
                : settings.handlerTimeout().multipliedBy(1L << doublings);
    }

    /** Returns why the operations of the previous attempt were rejected. */
    Optional<CairnException> rejection(Task task) {
        return knowsPrevious(task) ? Optional.ofNullable(memory(task).rejection()) : Optional.empty();
    }

    private boolean knowsPrevious(Task task) {
        return memory(task).attempt() >= task.attempt - 1;
    }

    /** Returns whether the handler must be called. Otherwise the task has ended. */
    boolean admit(Task task) {
        Throwable givenUp = memory(task).givenUp();
        if (givenUp == null && task.isExhausted()) {
            givenUp = new NonRetryableException(
                    "the last attempt has not ended, because its worker died or exceeded the deadline");
        }
        if (givenUp == null || task.records.getFirst().isRedacted()) {
            return true;
        }
        giveUp(task, givenUp);
        return false;
    }

    void failed(Task task, Failure failure) {
        RetryPolicy.Verdict verdict = settings.retries().judge(failure, task.attempt);
        if (!(verdict instanceof RetryPolicy.Verdict.Wait) && !counts(task, failure)) {
            task.end(Ending.release(task, Duration.ZERO, null));
            return;
        }
        switch (verdict) {
            case RetryPolicy.Verdict.Wait wait -> task.end(Ending.release(task, wait.delay(), wait.outage()));
            case RetryPolicy.Verdict.Retry retry -> {
                problems.attemptFailed(task, failure.cause());
                task.end(Ending.retry(task, retry.delay()));
            }
            case RetryPolicy.Verdict.DeadLetter _ -> giveUp(task, failure.cause());
        }
    }

    /**
     * Records a failure, and returns whether it counts as an attempt. That of a batch does not, because any of its records
     * may have caused it. Neither does a rejection that another instance has counted, but whose reason the handler lacked.
     */
    private boolean counts(Task task, Failure failure) {
        if (task.records.size() > 1) {
            problems.batchFailed(task, failure.cause());
            return false;
        }
        CairnException rejection =
                failure.origin() == Failure.Origin.COMMIT && failure.cause() instanceof CairnException known
                        ? known
                        : null;
        boolean isRediscovered = rejection != null && task.explainsRejections() && !knowsPrevious(task);
        remember(task, failure.origin() == Failure.Origin.DEADLINE ? 1 : 0, rejection, null);
        return !isRediscovered;
    }

    private void giveUp(Task task, Throwable cause) {
        LogRecord record = task.records.getFirst();
        Ending ending = Ending.deadLetter(
                task, DeadLetters.append(settings.deadLetterLog(), record, Failure.describe(cause)), cause);
        if (record.log().equals(settings.deadLetterLog())) {
            rejected(ending, new CairnException(Kind.REJECTED, Applied.NO, "the record is a dead letter itself", null));
        } else {
            task.end(ending);
        }
    }

    /** Handles an ending whose operations the cluster has rejected. */
    void rejected(Ending ending, CairnException reason) {
        Task task = ending.task();
        if (!ending.isDeadLetter()) {
            failed(task, new Failure(Failure.Origin.COMMIT, reason));
        } else if (settings.retries().judge(new Failure(Failure.Origin.DEAD_LETTER, reason), task.attempt)
                instanceof RetryPolicy.Verdict.Retry retry) {
            remember(task, 0, null, ending.cause());
            problems.deadLetterRejected(task, settings.deadLetterLog(), reason, ending.cause());
            task.end(Ending.retry(task, retry.delay()));
        }
    }

    /** Handles an ending that the cluster has stored. */
    void committed(Ending ending) {
        Task task = ending.task();
        if (ending.isFinal()) {
            if (task.attempt > 1) {
                memories.remove(task.sequence());
            }
            problems.solved(task.owner());
        }
        if (ending.isDeadLetter()) {
            problems.deadLetterStored(task, settings.deadLetterLog(), ending.cause());
        }
    }
}
