package io.cairn.client.replica;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.common.concurrent.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread of a replica that takes snapshots when they are due. */
final class SnapshotWriter<S extends MemoryState> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplica.class);

    /** How many times the writer checks whether a snapshot is due within one {@link SnapshotRule#quiet} period. */
    private static final int CHECKS = 10;

    /**
     * How long closing waits for a snapshot in progress. Without this wait, an application that runs only briefly would
     * begin a snapshot each time, and never finish one.
     */
    private static final Duration FINISH_TIMEOUT = Duration.ofSeconds(10);

    private final String name;
    private final Log commands;
    private final ReplicaState<S> local;
    private final SnapshotPair<S> snapshots;
    private final SnapshotRule rule;
    private final ScheduledExecutorService thread;

    /**
     * Bytes applied since the last check. While this is below the rule's minimum, a check does not contact the cluster.
     */
    private final AtomicLong unchecked = new AtomicLong();

    /** The first position of the log at the last time that a snapshot was found to cover it. Confined to the thread. */
    private long coveredFirst = 1;

    /** The snapshot logs at the previous check, if no snapshot covered the trimmed commands. Confined to the thread. */
    private List<SnapshotLog> uncovered = List.of();

    SnapshotWriter(String name, Log commands, ReplicaState<S> local, SnapshotPair<S> snapshots, SnapshotRule rule) {
        this.name = name;
        this.commands = commands;
        this.local = local;
        this.snapshots = snapshots;
        this.rule = rule;
        this.thread = DaemonThreads.scheduler("cairn-snapshots-" + name);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The checks report their own failures.
    synchronized void start() {
        long interval = rule.quiet().toNanos() / CHECKS;
        thread.scheduleWithFixedDelay(this::check, interval, interval, TimeUnit.NANOSECONDS);
        thread.scheduleWithFixedDelay(
                this::checkTrim, rule.quiet().toNanos(), rule.quiet().toNanos(), TimeUnit.NANOSECONDS);
        // Unlike the periodic tasks, this one runs even if the replica is closed immediately.
        thread.execute(this::check);
    }

    void count(LogRecord command) {
        unchecked.addAndGet(command.value().length() + SnapshotRule.COMMAND_OVERHEAD);
    }

    private void check() {
        if (unchecked.get() < rule.bytesMin()) {
            return;
        }
        unchecked.set(0);
        try {
            writeIfDue();
        } catch (RuntimeException | Error e) {
            report(e);
        }
    }

    private void writeIfDue() {
        List<SnapshotLog> logs = snapshots.survey();
        if (rule.isDue(commands.info(), logs, local.inspect(StateAt::time))) {
            write(logs);
        }
    }

    private void write(List<SnapshotLog> logs) {
        local.announce(commands::append);
        local.catchUp(() -> commands.info().next() - 1);
        snapshots.write(logs, local.inspect(SavedState::of));
    }

    private void checkTrim() {
        try {
            if (local.stopReason() == null) {
                writeIfTrimmed();
            }
        } catch (RuntimeException | Error e) {
            if (!(e instanceof CairnException outage && outage.isTransient())) {
                report(e);
            }
        }
    }

    /**
     * Saves the state if another client has trimmed commands that no snapshot covers, because it then exists only in
     * the running replicas. Waits until the snapshot logs are unchanged between two checks, as another replica may be
     * doing the same.
     */
    private void writeIfTrimmed() {
        Log.Info info = commands.info();
        if (info.first() == coveredFirst) {
            return;
        }
        List<SnapshotLog> logs = snapshots.survey();
        if (info.first() == 1 || logs.get(0).position() >= info.first()) {
            coveredFirst = info.first();
        } else if (logs.equals(uncovered)) {
            if (info.first() == info.next()) {
                // A snapshot is valid only while the log has its last command.
                StateId own = local.inspect(current -> StateId.of(current.state()));
                commands.append(own.encode());
            }
            write(logs);
        } else {
            uncovered = logs;
        }
    }

    /** Logs a failure. Synchronized so that this method cannot shut the thread down halfway through {@link #start}. */
    private synchronized void report(Throwable failure) {
        Kind kind = failure instanceof CairnException known ? known.kind() : Kind.INTERNAL;
        switch (kind) {
            case WRONG_POSITION -> LOG.debug("another replica is writing the snapshot of " + name);
            case PERMISSION_DENIED -> {
                LOG.info("this user may not write snapshots of " + name + "; leaving that to other replicas");
                thread.shutdown();
            }
            default -> LOG.warn("cannot take a snapshot of " + name + "; its log keeps growing", failure);
        }
    }

    @Override
    public void close() {
        thread.shutdown();
        try {
            if (!thread.awaitTermination(FINISH_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)) {
                LOG.warn("abandoning a snapshot of " + name);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            thread.shutdownNow();
        }
    }
}
