package io.cairn.client.internal.engine;

import io.cairn.api.log.CursorName;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.LogRecord;
import io.cairn.common.GoDuration;
import io.cairn.common.ShellWord;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the failures of an engine, and remembers what blocks each of its parts, with the remedy. */
public final class Problems {
    /** The number of consecutive failures from which a consumer counts as blocked. They take 20 seconds by default. */
    public static final int BLOCKING_FAILURES = 10;

    /** Applications configure this logger by the name of the public class. */
    private static final Logger LOG = LoggerFactory.getLogger("io.cairn.client.CursorConsumer");

    private final CursorName cursor;
    private final LogInterval errors;
    private final Map<Object, String> byPart = new LinkedHashMap<>();

    Problems(CursorName cursor, Clock clock) {
        this.cursor = cursor;
        this.errors = new LogInterval(clock, Duration.ZERO, Duration.ofMinutes(1));
    }

    List<String> list() {
        return byPart.values().stream().distinct().toList();
    }

    void solved(Object part) {
        if (!byPart.isEmpty() && byPart.remove(part) != null && byPart.isEmpty()) {
            LOG.info("the consumer {} continues", cursor.getName());
        }
    }

    /** Drops the problem of a part that has not recovered, but has ended. */
    void forget(Object part) {
        // This runs for each record, and the first hash of an object is slow.
        if (!byPart.isEmpty()) {
            byPart.remove(part);
        }
    }

    void attemptFailed(Task task, Throwable cause) {
        String failure = "failed on " + describe(task) + ", attempt " + task.attempt + ": " + Failure.describe(cause);
        if (Failure.isNewerValue(cause)) {
            blocked(
                    task.owner(),
                    failure,
                    "Newer code has written the value. Update this application, or use the codec's ignoringUnknown()",
                    null);
        } else if (cause instanceof Failure.RetryLater) {
            LOG.debug("the consumer {} {}", cursor.getName(), failure);
        } else if (task.attempt < BLOCKING_FAILURES) {
            LOG.warn("the consumer {} {}", cursor.getName(), failure);
        } else {
            blocked(
                    task.owner(),
                    failure,
                    "Fix the cause. To make the record a dead letter, throw a NonRetryableException or set maxAttempts or --max-attempts",
                    cause);
        }
    }

    void batchFailed(Task task, Throwable cause) {
        LOG.warn(
                "the consumer {} failed on a batch of {} records, and will process them one by one: {}",
                cursor.getName(),
                task.records.size(),
                Failure.describe(cause));
    }

    void outage(Object part, Throwable cause, int consecutive) {
        if (cause instanceof CairnException known && Failure.isGap(known)) {
            blocked(
                    part,
                    "has missed records: " + cause.getMessage(),
                    "To continue without them, run `cairn log cursor reset --skip-removed"
                            + (cursor.hasPrefix() ? " --prefix " : " ")
                            + ShellWord.of(cursor.hasPrefix() ? cursor.getPrefix() : cursor.getLog()) + " "
                            + ShellWord.of(cursor.getName()) + "`",
                    null);
        } else if (cause instanceof CairnException known && known.kind() == Kind.UNIMPLEMENTED) {
            blocked(
                    part,
                    "needs a newer cluster: " + cause,
                    "Upgrade all members, then run `cairn upgrade finalize`",
                    null);
        } else if (cause instanceof CairnException known && known.kind() == Kind.PERMISSION_DENIED) {
            blocked(
                    part,
                    "lacks a permission: " + cause,
                    "Let its user read its logs, and write the key with its name and everything that the handler writes",
                    null);
        } else if (consecutive >= BLOCKING_FAILURES || Failure.isLasting(cause)) {
            blocked(part, "cannot continue: " + cause, "Run `cairn doctor`", null);
        } else {
            LOG.warn("the consumer {} encountered an error, and will retry: {}", cursor.getName(), cause.toString());
        }
    }

    void skippedRemoved(CairnException gap) {
        LOG.warn("the consumer {} has skipped removed records: {}", cursor.getName(), gap.getMessage());
    }

    void deadLetterStored(Task task, String log, @Nullable Throwable cause) {
        LOG.error("the consumer {} has moved {} to {}", cursor.getName(), describe(task), log, cause);
    }

    void deadLetterRejected(Task task, String log, CairnException reason, @Nullable Throwable cause) {
        blocked(
                task.owner(),
                "cannot append " + describe(task) + " to " + log + ": " + reason,
                "Give the user write permission on that log, raise the limit that the record exceeds, or make the handler accept the record",
                cause);
    }

    void overdue(Task task, Duration timeout) {
        blocked(
                task.owner(),
                "has been handling " + describe(task) + " for more than " + GoDuration.format(timeout)
                        + ", and has interrupted the handler",
                "Give the handler's calls a timeout. If it is only slow, raise the timeout of the handler, or --job-timeout",
                null);
    }

    void hung(Task task) {
        blocked(
                task,
                "has a handler that ignores its interrupt, and has offered " + describe(task) + " to other instances",
                "Take a thread dump, and give the handler's calls a timeout",
                null);
    }

    void lost(Task task, CairnException reason) {
        LOG.warn(
                "the consumer {} has dropped its result for {}, unless an earlier commit has stored it: {}",
                cursor.getName(),
                describe(task),
                reason.getMessage());
    }

    void stopped(Throwable cause) {
        LOG.error("the consumer {} has stopped", cursor.getName(), cause);
    }

    private void blocked(Object part, String predicate, String remedy, @Nullable Throwable cause) {
        String text = "the consumer " + cursor.getName() + " " + predicate + ". " + remedy;
        boolean isNew = byPart.put(part, text) == null;
        if (errors.tryAcquire() || isNew) {
            LOG.error(text, cause);
        }
    }

    private String describe(Task task) {
        LogRecord record = task.records.getFirst();
        return "record " + record.position() + " of " + record.log();
    }
}
