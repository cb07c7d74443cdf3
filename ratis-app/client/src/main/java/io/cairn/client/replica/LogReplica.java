package io.cairn.client.replica;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Follower;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.client.Start;
import io.cairn.common.Bytes;
import io.cairn.common.Preview;
import io.cairn.common.concurrent.DaemonThreads;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-memory object that is kept up to date by applying the records of a log as commands. Any number of processes may
 * each have a replica of the same log, if their states have the same {@link MemoryState#name}. Thread-safe.
 *
 * <p>Replicas store snapshots in the logs {@code NAME/snapshot-0} and {@code NAME/snapshot-1} and trim the commands
 * that the snapshots cover. No other client may write to the snapshot logs, trim the log of commands, or set a
 * retention on any of these logs. Replicas exempt them from the retention of a prefix.
 *
 * <pre>{@code
 * try (LogReplica<Seats> seats = LogReplica.open(client, "seats", Seats::new)) {
 *     seats.submit("12A ana");
 *     int taken = seats.read(Seats::taken);
 * }
 * }</pre>
 *
 * @param <S> the type of the state
 */
public final class LogReplica<S extends MemoryState> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LogReplica.class);

    /**
     * The delay between attempts to reload the state, which is short compared with an election and long compared with a
     * call.
     */
    private static final Duration PAUSE = Duration.ofMillis(100);

    /**
     * How long closing waits for the subscriber thread. The wait is bounded because application code may ignore
     * interrupts.
     */
    private static final Duration END_TIMEOUT = Duration.ofSeconds(10);

    private static final Set<Kind> DISCONTINUED =
            EnumSet.of(Kind.TRIMMED, Kind.DELETED, Kind.WRONG_POSITION, Kind.OTHER_HISTORY);

    private final String name;
    private final Log commands;
    private final SnapshotPair<S> snapshots;
    private final ReplicaState<S> local;
    private final SnapshotWriter<S> writer;
    private final Thread subscriberThread;
    private final PendingResults<S> results;
    private volatile boolean closed;

    /** Whether the log of commands is known to inherit no retention. A deletion or a restore can undo that. */
    private volatile boolean isExempt;

    private LogReplica(CairnClient client, String name, Supplier<S> empty, SnapshotRule rule) {
        this.name = name;
        this.commands = client.log(name);
        this.snapshots = new SnapshotPair<>(client, name, empty);
        snapshots.exemptExisting();
        this.local = new ReplicaState<>(name, snapshots.restore());
        this.writer = new SnapshotWriter<>(name, commands, local, snapshots, rule);
        this.results = new PendingResults<>(name, local);
        this.subscriberThread = DaemonThreads.of("cairn-replica-" + name, this::run);
    }

    /**
     * Opens a replica. This method loads the newest snapshot and applies the later commands before it returns. Close
     * the replica before you close its client.
     *
     * @param name the name of the log, at most 244 bytes long
     * @param empty a factory for the initial state, which must return a new object each time
     * @throws CairnException if the logs cannot be read. The kind is FAILED_PRECONDITION if the log requires a state
     *     with a different name or a higher version, or if commands have been trimmed and no usable snapshot covers
     *     them.
     */
    public static <S extends MemoryState> LogReplica<S> open(CairnClient client, String name, Supplier<S> empty) {
        return open(client, name, empty, SnapshotRule.DEFAULT);
    }

    static <S extends MemoryState> LogReplica<S> open(
            CairnClient client, String name, Supplier<S> empty, SnapshotRule rule) {
        LogReplica<S> replica = new LogReplica<>(client, name, empty, rule);
        replica.subscriberThread.start();
        try {
            replica.catchUp();
        } catch (RuntimeException e) {
            Throwable reason = replica.local.stopReason();
            replica.close();
            throw reason instanceof CairnException known ? known : e;
        }
        replica.writer.start();
        return replica;
    }

    /**
     * Appends a command exactly once, as {@link Log#append(Bytes)} does, and waits until this replica has applied it.
     * If {@link MemoryState#apply} throws a {@link io.cairn.statemachine.Rejection}, this method rethrows it.
     *
     * @return the result of {@link MemoryState#apply}
     * @throws CairnException if the append failed or the result is not available. With
     *     {@link CairnException.Applied#YES}, the command is in the log, but its result is unknown. In that case, the
     *     kind RESPONSE_LOST means that this replica skipped the command by loading a snapshot. The other possible
     *     kinds are the same as for {@link #read}.
     * @throws IllegalStateException in the same cases as for {@link #read}. Nothing was appended.
     */
    public Bytes submit(Bytes command) {
        prepare(command);
        return local.resultOf(() -> commands.append(command));
    }

    /**
     * Like {@link #submit(Bytes)}, but returns a future. Commands are applied in the order of the calls. This method blocks only
     * for the replica's first command, and while the client's append queue is full or 65,536 commands await their result. The
     * future completes on the common pool.
     */
    @Preview
    public CompletableFuture<Bytes> submitAsync(Bytes command) {
        prepare(command);
        return results.submit(() -> commands.async().append(command));
    }

    /** Like {@link #submitAsync(Bytes)}, but encodes the command as UTF-8. */
    @Preview
    public CompletableFuture<Bytes> submitAsync(String command) {
        return submitAsync(Bytes.utf8(command));
    }

    private void prepare(Bytes command) {
        if (StateId.decode(command).isPresent()) {
            throw new IllegalArgumentException(
                    "the command has the format that is reserved for recording the state's name and version");
        }
        if (!isExempt) {
            local.beforeCommand(() -> SnapshotPair.exempt(commands));
            isExempt = true;
        }
        local.announce(commands::append);
    }

    /** Like {@link #submit(Bytes)}, but encodes the command as UTF-8. */
    public Bytes submit(String command) {
        return submit(Bytes.utf8(command));
    }

    /**
     * Runs a query on a state that includes every command acknowledged before this call. While the query runs, commands
     * and other reads wait without a timeout. The query must neither change the state nor return a mutable part of it.
     *
     * @throws CairnException if the end of the log cannot be read from the cluster. The kind is TIMEOUT if the replica
     *     is behind and applies nothing for 30 seconds, and CANCELLED if the replica stops during the call.
     * @throws IllegalStateException if the replica is closed or has stopped, with the reason as cause, or if called
     *     from a query or from {@link MemoryState#apply}
     */
    public <R> R read(Function<? super S, R> query) {
        catchUp();
        return local.inspect(current -> query.apply(current.state()));
    }

    private void catchUp() {
        local.catchUp(() -> commands.info().next() - 1);
    }

    private void run() {
        try {
            follow();
            while (!closed) {
                startOver();
                follow();
            }
        } catch (InterruptedException whenClosed) {
            Thread.currentThread().interrupt();
        } catch (Throwable e) {
            // Some languages, such as Kotlin, throw checked exceptions without declaring them.
            local.stop(e);
            if (!closed) {
                LOG.error("the replica of " + name + " has stopped", e);
            }
        } finally {
            local.wake();
        }
    }

    /**
     * Applies commands until the replica is closed or the log cannot be read from the state's position. The latter
     * happens if the log was trimmed or deleted, or the cluster was restored or could not be reached.
     */
    private void follow() throws InterruptedException {
        try (Follower records = commands.follow(Start.position(local.position() + 1))) {
            while (!closed) {
                LogRecord command = records.next();
                local.apply(command);
                writer.count(command);
            }
        } catch (CairnException e) {
            if (!e.isTransient() && !DISCONTINUED.contains(e.kind())) {
                throw e;
            }
            LOG.warn("the replica of " + name + " is reloading its state: " + e.getMessage());
        }
    }

    private void startOver() throws InterruptedException {
        while (true) {
            try {
                isExempt = false;
                local.replace(snapshots.restore());
                return;
            } catch (CairnException e) {
                if (!e.isTransient()) {
                    throw e;
                }
                Thread.sleep(PAUSE.toMillis());
            }
        }
    }

    /**
     * Closes the replica. This method waits up to 10 seconds for a snapshot in progress, and then stops reading the
     * log. Calls that are still waiting fail with CANCELLED.
     */
    @Override
    public void close() {
        writer.close();
        closed = true;
        local.stop(new CancellationException("it is closed"));
        subscriberThread.interrupt();
        try {
            subscriberThread.join(END_TIMEOUT.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
