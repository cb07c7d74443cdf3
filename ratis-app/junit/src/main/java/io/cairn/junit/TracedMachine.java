package io.cairn.junit;

import io.cairn.common.Bytes;
import io.cairn.server.machine.RecordingTransaction;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Forwards each call to an instance obtained from a supplier for that call, and records the call's effect. */
final class TracedMachine implements StateMachine {
    private final String name;
    private final Supplier<? extends StateMachine> machines;
    private final List<Call> calls = new ArrayList<>();
    private @Nullable AssertionError timerFailure;

    TracedMachine(String name, Supplier<? extends StateMachine> machines) {
        this.name = name;
        this.machines = machines;
    }

    /**
     * @param effect what was changed and returned, or thrown. The message of an exception other than a rejection is
     *     left out, since it may contain an object's identity hash
     */
    record Call(String method, Bytes argument, String effect) {
        @Override
        public String toString() {
            return method + "(" + argument + ") " + effect;
        }
    }

    @Override
    public Bytes apply(Bytes command, Transaction transaction) {
        RecordingTransaction changes = new RecordingTransaction(transaction);
        return trace("apply", command, changes, () -> machines.get().apply(command, changes));
    }

    @Override
    public void onTimer(Bytes id, Transaction transaction) {
        RecordingTransaction changes = new RecordingTransaction(transaction);
        try {
            trace("onTimer", id, changes, () -> {
                machines.get().onTimer(id, changes);
                return Bytes.EMPTY;
            });
        } catch (RuntimeException | Error thrown) {
            if (timerFailure == null) {
                timerFailure = new AssertionError("the timer " + id + " threw " + thrown, thrown);
            }
            throw thrown;
        }
    }

    @Override
    public Bytes query(Bytes query, Keys keys) {
        return trace(
                "query",
                query,
                null,
                () -> Objects.requireNonNull(machines.get().query(query, keys), "query returned null"));
    }

    @Override
    public String name() {
        return name;
    }

    /** Accepts any active version, because the tester has already checked the state machine's version. */
    @Override
    public int version() {
        return Integer.MAX_VALUE;
    }

    private Bytes trace(String method, Bytes argument, @Nullable RecordingTransaction changes, Supplier<Bytes> call) {
        try {
            Bytes result = call.get();
            StringBuilder effect = new StringBuilder("returned '" + result + "'");
            if (changes != null) {
                changes.forEach((name, value) ->
                        effect.append(value == null ? ", removed " + name : ", set " + name + " to '" + value + "'"));
            }
            calls.add(new Call(method, argument, effect.toString()));
            return result;
        } catch (RuntimeException | Error thrown) {
            calls.add(new Call(
                    method,
                    argument,
                    "threw "
                            + (thrown instanceof Rejection
                                    ? thrown
                                    : thrown.getClass().getName())));
            throw thrown;
        }
    }

    /** Returns and clears the recorded calls. */
    List<Call> takeCalls() {
        List<Call> taken = List.copyOf(calls);
        calls.clear();
        return taken;
    }

    /** Returns the first timer failure since the previous call of this method, and clears it. */
    Optional<AssertionError> takeTimerFailure() {
        Optional<AssertionError> taken = Optional.ofNullable(timerFailure);
        timerFailure = null;
        return taken;
    }
}
