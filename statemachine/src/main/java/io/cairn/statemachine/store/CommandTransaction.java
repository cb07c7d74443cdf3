package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.KeyValue;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.statemachine.command.Outcome;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs one application command, and buffers its changes until it returns, so that each key appears once in its revision.
 * The store's own failures are remembered, since the application may catch or wrap them.
 */
final class CommandTransaction implements Transaction {
    private static final Logger LOG = LoggerFactory.getLogger(CommandTransaction.class);

    /** Heap copies of a value: the original, the row buffered here, and the entry's row. */
    private static final long VALUE_COPIES = 3;

    /** Causes can form a cycle. */
    private static final int CAUSES_MAX = 32;

    private final Overlay state;
    private final Overlay changes;
    private final LongConsumer budget;
    private final boolean rejectionIsFinal;
    private @Nullable RejectionException rejection;
    private @Nullable FaultException fault;
    private volatile boolean ended;

    /**
     * @param state the entry's overlay
     * @param budget charged with the heap bytes that a change is about to use; may throw a {@link RejectionException}
     * @param rejectionIsFinal false for entries of earlier builds, in which a command could catch a rejection and succeed
     */
    CommandTransaction(Overlay state, LongConsumer budget, boolean rejectionIsFinal) {
        this.state = state;
        this.changes = new Overlay(state);
        this.budget = budget;
        this.rejectionIsFinal = rejectionIsFinal;
    }

    /**
     * Calls the application, without committing.
     *
     * @return {@link Outcome.ApplicationResult} or {@link Outcome.Failed}
     * @throws FaultException if the store or the JVM failed, which other peers may not see
     */
    Outcome run(StateMachine application, Bytes command) {
        Outcome outcome;
        try {
            Bytes result = Objects.requireNonNull(application.apply(command, this), "apply returned null");
            outcome = new Outcome.ApplicationResult(state.revision(), result);
        } catch (Throwable thrown) {
            outcome = failed(thrown);
        } finally {
            ended = true;
        }
        if (fault != null) {
            throw fault;
        }
        if (rejection != null && (rejectionIsFinal || outcome instanceof Outcome.Failed)) {
            throw rejection;
        }
        return outcome;
    }

    private Outcome failed(Throwable thrown) {
        Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .filter(VirtualMachineError.class::isInstance)
                .findFirst()
                .ifPresent(error -> {
                    throw new FaultException("the JVM could not run the state machine: " + error, thrown);
                });
        // The submitter gets the cause. An exception is how commands are rejected, but an error is a defect.
        LOG.atLevel(thrown instanceof Error ? Level.ERROR : Level.DEBUG)
                .setCause(thrown)
                .log("the state machine threw; the command changes nothing");
        return new Outcome.Failed(state.revision(), thrown);
    }

    /** Wraps everything that the application makes the store do, but none of the application's own code. */
    private <T extends @Nullable Object> T access(Supplier<T> step) {
        if (ended) {
            throw new IllegalStateException("the command of this transaction has returned");
        }
        try {
            return step.get();
        } catch (RejectionException rejected) {
            rejection = rejected;
            throw rejected;
        } catch (FaultException failure) {
            fault = failure;
            throw failure;
        }
    }

    private void charge(long bytes) {
        access(() -> {
            budget.accept(bytes);
            return null;
        });
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        KeyValue kv = find(key);
        return kv == null ? null : kv.value();
    }

    private @Nullable KeyValue find(Bytes key) {
        return access(() -> changes.get(key, changes.revision()));
    }

    @Override
    public void put(Bytes key, Bytes value) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("a key must not be empty");
        }
        charge(2 * Execution.changeOf(key) + VALUE_COPIES * value.length());
        changes.put(key, value, 0, find(key));
    }

    @Override
    public void delete(Bytes key) {
        KeyValue kv = find(key);
        if (kv != null) {
            charge(2 * Execution.changeOf(key));
            changes.delete(key, kv.lease());
        }
    }

    @Override
    public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
        try (State.Cursor cursor = access(() -> changes.cursor(range, changes.revision()))) {
            while (access(cursor::next)) {
                KeyValue kv = access(cursor::keyValue);
                if (!visitor.test(kv.key(), kv.value())) {
                    return;
                }
            }
        }
    }

    /** Whether committing would put a key. */
    boolean puts() {
        for (Overlay.Change change : changes.newest()) {
            if (!change.isDelete()) {
                return true;
            }
        }
        return false;
    }

    /** Makes the changes part of the entry. */
    void commit() {
        for (Overlay.Change change : changes.newest()) {
            KeyValue before = state.get(change.key(), state.revision());
            KeyValue after = change.kv();
            if (after != null) {
                state.put(change.key(), after.value(), after.lease(), before);
            } else if (before != null) {
                state.delete(change.key(), before.lease());
            }
        }
    }
}
