package io.cairn.client;

import io.cairn.client.CairnException.Kind;
import io.cairn.common.GoDuration;
import io.cairn.common.ShellWord;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the failures of a consumer or of one of its shards, and remembers what blocks it. Thread-safe. */
final class ConsumerReport {
    private static final Logger LOG = LoggerFactory.getLogger(CursorConsumer.class);

    /** The number of consecutive failures from which a consumer counts as blocked. They take 20 seconds by default. */
    static final int BLOCKING_FAILURES = 10;

    private final LogSource source;
    private final String cursor;
    private final LogInterval errors = new LogInterval(Clock.SYSTEM, Duration.ZERO, Duration.ofMinutes(1));
    private volatile @Nullable String problem;

    ConsumerReport(LogSource source, String cursor) {
        this.source = source;
        this.cursor = cursor;
    }

    /** Returns what blocks the consumer, with the remedy. */
    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    void recovered() {
        if (problem != null) {
            problem = null;
            LOG.info("the consumer {} continues", cursor);
        }
    }

    void recordFailed(LogRecord record, int attempts, Throwable cause) {
        String failure =
                "failed on " + describe(record) + ", attempt " + attempts + ": " + RecordFailures.describe(cause);
        if (attempts < BLOCKING_FAILURES) {
            LOG.warn("the consumer {} {}", cursor, failure);
        } else {
            blocked(
                    failure,
                    "Fix the cause. To make the record a dead letter, throw a NonRetryableException or set maxAttempts",
                    cause);
        }
    }

    void batchFailed(int records, Throwable cause) {
        LOG.warn(
                "the consumer {} failed on a batch of {} records, and will process them one by one: {}",
                cursor,
                records,
                RecordFailures.describe(cause));
    }

    /** Reports a failure that no record has caused. */
    void callFailed(CairnException failure, int consecutive) {
        if (failure.kind() == Kind.UNIMPLEMENTED) {
            blocked(
                    "needs a newer cluster: " + failure,
                    "Upgrade all members, then run `cairn upgrade finalize`",
                    null);
        } else if (consecutive < BLOCKING_FAILURES) {
            LOG.warn("the consumer {} encountered an error, and will retry: {}", cursor, failure.toString());
        } else {
            blocked(
                    "keeps encountering an error: " + failure,
                    "Check the user's permissions, and run `cairn doctor`",
                    null);
        }
    }

    void needsReset(CairnException gap) {
        blocked(
                "has missed records: " + gap.getMessage(),
                "To continue without them, run `cairn log cursor reset --skip-removed "
                        + (source.isPrefix() ? "--prefix " : "") + ShellWord.of(source.text()) + " "
                        + ShellWord.of(cursor) + "`",
                null);
    }

    void skippedRemoved(CairnException gap) {
        LOG.warn("the consumer {} has skipped removed records: {}", cursor, gap.getMessage());
    }

    void deadLetterStored(LogRecord record, String log, Throwable cause) {
        LOG.error("the consumer {} has moved {} to {}", cursor, describe(record), log, cause);
    }

    void deadLetterRejected(LogRecord record, String log, String reason, Throwable cause) {
        blocked(
                "cannot append " + describe(record) + " to " + log + ": " + reason,
                "Give the user write permission on that log, raise the limit that the record exceeds, or make the handler accept the record",
                cause);
    }

    void hangs(HandlerCalls.Call call) {
        blocked(
                "has been handling " + describe(call.record()) + " for more than " + GoDuration.format(call.timeout())
                        + ", and has offered its shard to other instances",
                "Take a thread dump, and give the handler's calls a timeout. If the handler is only slow, raise handlerTimeout",
                null);
    }

    private void blocked(String predicate, String remedy, @Nullable Throwable cause) {
        boolean isNew = problem == null;
        String text = "the consumer " + cursor + " " + predicate + ". " + remedy;
        problem = text;
        if (errors.tryAcquire() || isNew) {
            LOG.error(text, cause);
        }
    }

    private static String describe(LogRecord record) {
        return "record " + record.position() + " of " + record.log();
    }
}
