package io.cairn.client.replica;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.LogRecord;
import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The state of a replica, and the callers that wait for it to reach a position. Thread-safe. */
final class ReplicaState<S extends MemoryState> {
    /**
     * How long a caller waits for a replica that makes no progress. It is longer than an election, and longer than
     * loading a snapshot of a few hundred megabytes.
     */
    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

    private final String name;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();

    /** The position of the state at the start of each submit that is in progress, oldest first. */
    private final Queue<Long> submits = new ArrayDeque<>();

    /**
     * The results that a submit might wait for, by position. They must be kept because a command can be applied before
     * its append has returned its position.
     */
    private final NavigableMap<Long, Supplier<Bytes>> results = new TreeMap<>();

    private final AtomicReference<@Nullable Throwable> stopReason = new AtomicReference<>();
    private volatile StateAt<S> current;

    ReplicaState(String name, StateAt<S> initial) {
        this.name = name;
        this.current = initial;
    }

    long position() {
        return current.position();
    }

    void apply(LogRecord command) {
        change(() -> {
            StateId active = current.active();
            try {
                requireIntact(command);
                Optional<StateId> marker = StateId.decode(command.value());
                active = marker.isPresent() ? activate(active.raisedTo(marker.get())) : active;
                Supplier<Bytes> result = marker.isPresent() ? () -> Bytes.EMPTY : execute(command);
                if (!submits.isEmpty()) {
                    results.put(command.position(), result);
                }
            } catch (Throwable failure) {
                // Stop before the lock is released, so that no thread reads or saves a partly applied change.
                stop(failure);
                throw failure;
            }
            current = new StateAt<>(current.state(), command.position(), command.time(), active);
        });
    }

    /** Skipping the command would give this replica another state than those that have applied it. */
    private void requireIntact(LogRecord command) {
        if (command.isRedacted()) {
            throw new CairnException(
                    Kind.FAILED_PRECONDITION,
                    Applied.NO,
                    "command " + command.position() + " of " + name + " was redacted, and no snapshot covers it",
                    null);
        }
    }

    private StateId activate(StateId next) {
        StateId.of(current.state()).requireReads(next, name);
        if (!next.equals(current.active())) {
            current.state().activate(next.version());
        }
        return next;
    }

    /**
     * Records this state's name and version in the log, unless they are already active, and waits until this replica
     * has applied that record.
     */
    void announce(ToLongFunction<Bytes> append) {
        checkCaller();
        StateAt<S> now = current;
        StateId own = StateId.of(now.state());
        if (!own.equals(now.active())) {
            beforeCommand(() -> resultOf(() -> append.applyAsLong(own.encode())));
        }
    }

    /** Runs a write that must precede the caller's command. Regardless of its outcome, that command has not been sent. */
    void beforeCommand(Runnable write) {
        checkCaller();
        try {
            write.run();
        } catch (CairnException e) {
            throw new CairnException(e.kind(), Applied.NO, String.valueOf(e.getMessage()), e);
        }
    }

    private Supplier<Bytes> execute(LogRecord command) {
        try {
            Bytes result = current.state().apply(command);
            return () -> result;
        } catch (Rejection rejection) {
            return () -> {
                throw rejection;
            };
        }
    }

    void replace(StateAt<S> restored) {
        change(() -> current = restored);
    }

    /** Runs the function while no command is being applied. */
    <R> R inspect(Function<StateAt<S>, R> function) {
        return locked(() -> {
            checkRunning();
            return function.apply(current);
        });
    }

    /** Waits until the state includes the log's last command. */
    void catchUp(LongSupplier lastPosition) {
        checkCaller();
        StateAt<S> before = current;
        long last = lastPosition.getAsLong();
        await(before, last, last < before.position(), Applied.NO);
    }

    /** Waits for the result of the command whose position {@code append} returns. */
    Bytes resultOf(LongSupplier append) {
        return resultOf(beginSubmit(), append);
    }

    /** Keeps the results of all later commands, until the returned state is passed to {@link #resultOf(StateAt, LongSupplier)}. */
    StateAt<S> beginSubmit() {
        checkCaller();
        return locked(() -> {
            submits.add(position());
            return current;
        });
    }

    Bytes resultOf(StateAt<S> before, LongSupplier append) {
        try {
            long position = append.getAsLong();
            await(before, position, position <= before.position(), Applied.YES);
            return locked(() -> results.getOrDefault(position, this::skipped)).get();
        } finally {
            change(() -> {
                submits.remove(before.position());
                results.headMap(submits.isEmpty() ? Long.MAX_VALUE : submits.element())
                        .clear();
            });
        }
    }

    private Bytes skipped() {
        String message = "the replica of " + name + " skipped the command by loading a snapshot";
        throw new CairnException(Kind.RESPONSE_LOST, Applied.YES, message, null);
    }

    /**
     * Waits until the state has reached the position.
     *
     * @param ahead whether {@code before} contains commands that the log lost in a restore. If so, this method also
     *     waits until that state has been replaced.
     */
    @SuppressWarnings("ReferenceEquality") // A restored state may equal the old one.
    private void await(StateAt<S> before, long position, boolean ahead, Applied applied) {
        lock.lock();
        try {
            long left = STALL_TIMEOUT.toNanos();
            while (position() < position || (ahead && current.state() == before.state())) {
                if (stopReason.get() != null) {
                    throw new CairnException(Kind.CANCELLED, applied, stopMessage(), stopReason.get());
                }
                if (left <= 0) {
                    String message = "the replica of " + name + " is stuck at position " + position();
                    throw new CairnException(Kind.TIMEOUT, applied, message, null);
                }
                long seen = position();
                left = changed.awaitNanos(left);
                left = position() == seen ? left : STALL_TIMEOUT.toNanos();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CairnException(Kind.CANCELLED, applied, "interrupted while waiting", e);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Fails all new calls. Only the first reason is kept. Does not take the lock, because the application's code may
     * hold it forever.
     */
    void stop(Throwable reason) {
        stopReason.compareAndSet(null, reason);
    }

    @Nullable
    Throwable stopReason() {
        return stopReason.get();
    }

    /** Wakes the waiting calls, so that they fail after {@link #stop}. */
    void wake() {
        change(() -> {});
    }

    private void checkCaller() {
        if (lock.isHeldByCurrentThread()) {
            throw new IllegalStateException("a replica cannot be called from its own state or from a query");
        }
        checkRunning();
    }

    private void checkRunning() {
        if (stopReason.get() != null) {
            throw new IllegalStateException(stopMessage(), stopReason.get());
        }
    }

    private String stopMessage() {
        return "the replica of " + name + " has stopped at position " + position() + ": " + stopReason.get();
    }

    private void change(Runnable action) {
        lock.lock();
        try {
            action.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private <R> R locked(Supplier<R> action) {
        lock.lock();
        try {
            return action.get();
        } finally {
            lock.unlock();
        }
    }
}
