package io.cairn.junit;

import io.cairn.common.Bytes;
import io.cairn.server.machine.MutableFields;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.model.MachineFailure;
import java.time.Instant;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Forwards each call to a state machine, and records it for a replay. Thread-safe if the state machine is. */
final class TracedMachine implements StateMachine {
    private final StateMachine machine;
    private final String name;
    private final transient Consumer<Trace> traces;

    /**
     * A recorded call and its outcome.
     *
     * @param effect a description of what the call changed and returned, or of what it threw
     * @param thrown the exception, or null if the call returned normally
     */
    record Trace(RecordedCall call, String effect, @Nullable Throwable thrown) {
        /** Returns whether the store rejected something that a replay without a store would accept. */
        boolean endedInStore() {
            return thrown instanceof CommandRejectedException
                    || thrown instanceof MachineFailure
                    || (thrown != null
                            && Stream.of(thrown.getStackTrace())
                                    .limit(1)
                                    .anyMatch(frame -> frame.getClassName().startsWith("io.cairn.store.")));
        }
    }

    /** Rejects a state machine that a peer would reject. A peer inspects only this wrapper. */
    static StateMachine deployable(StateMachine machine) {
        MutableFields.problem(machine).ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
        return machine;
    }

    TracedMachine(StateMachine machine, Consumer<Trace> traces) {
        this(machine, machine.name(), traces);
    }

    TracedMachine(StateMachine machine, String name, Consumer<Trace> traces) {
        this.name = name;
        this.machine = machine;
        this.traces = traces;
    }

    StateMachine traced() {
        return machine;
    }

    @Override
    public Bytes apply(Bytes command, Transaction transaction) {
        return trace(RecordedCall.APPLY, command, transaction);
    }

    @Override
    public void onTimer(Bytes id, Transaction transaction) {
        trace(RecordedCall.ON_TIMER, id, transaction);
    }

    /** Runs a query without recording it. A query runs on one peer only, so it need not be deterministic. */
    @Override
    public Bytes query(Bytes query, Keys keys) {
        return machine.query(query, keys);
    }

    /** Runs and records a query, so that a replay can detect whether the query depends on a field. */
    Bytes tracedQuery(Bytes query, Keys keys) {
        return trace(RecordedCall.QUERY, query, new QueryTransaction(keys));
    }

    /** Adapts the keys of a query to a transaction. Only the methods of {@link Keys} are used. */
    private static final class QueryTransaction extends ReplayTransaction {
        private final Keys keys;

        QueryTransaction(Keys keys) {
            super(RecordedCall.of(RecordedCall.QUERY, Bytes.EMPTY, Instant.EPOCH, keys.user(), 0, Long.MAX_VALUE));
            this.keys = keys;
        }

        @Override
        public @Nullable Bytes get(Bytes key) {
            return keys.get(key);
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
            keys.scan(range, visitor);
        }

        @Override
        public void scanBackward(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
            keys.scanBackward(range, visitor);
        }

        @Override
        public boolean hasRole(String role) {
            return keys.hasRole(role);
        }
    }

    @Override
    public String nameOfCommand(Bytes command) {
        return machine.nameOfCommand(command);
    }

    @Override
    public String nameOfQuery(Bytes query) {
        return machine.nameOfQuery(query);
    }

    @Override
    public String nameOfTimer(Bytes id) {
        return machine.nameOfTimer(id);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public int version() {
        return machine.version();
    }

    private Bytes trace(String method, Bytes argument, Transaction transaction) {
        RecordedCall call = RecordedCall.of(
                method,
                argument,
                transaction.time(),
                transaction.user(),
                transaction.version(),
                transaction.memoryLimit());
        RecordingTransaction recording = new RecordingTransaction(transaction, call);
        try {
            Bytes result = call.invoke(machine, recording);
            traces.accept(new Trace(call, recording.effect(result), null));
            return result;
        } catch (RuntimeException | Error thrown) {
            traces.accept(new Trace(call, RecordingTransaction.effect(thrown), thrown));
            throw thrown;
        }
    }
}
