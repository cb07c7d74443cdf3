package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Keys;
import io.cairn.store.entry.AbortException;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.Outcome;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One call of the state machine. Distinguishes failures of the store from failures of the state machine, even if the
 * state machine catches or wraps the store's exceptions.
 */
final class MachineCall {
    private static final Logger LOG = LoggerFactory.getLogger(MachineCall.class);

    /** The maximum number of an exception's causes that are examined. The causes can form a cycle. */
    private static final int CAUSES_MAX = 32;

    private @Nullable CommandRejectedException rejection;
    private @Nullable FaultException fault;
    /** The exception that the state machine's scan visitor threw, which propagates through the store's code. */
    private @Nullable RuntimeException visitorFailure;

    private volatile boolean ended;

    private final EntryAttempt<?> attempt;
    private final ReadBudget reads;

    MachineCall(EntryAttempt<?> attempt, ReadBudget reads) {
        this.attempt = attempt;
        this.reads = reads;
    }

    /**
     * Calls the state machine and returns its result.
     *
     * @throws AbortException if the state machine threw
     * @throws CommandRejectedException if the state machine exceeded the entry's memory budget
     * @throws FaultException if the store or the JVM failed, which other peers may not see
     */
    Bytes run(EntryAttempt.Call call, Supplier<Bytes> machine) {
        Bytes result;
        try {
            result = Objects.requireNonNull(attempt.call(call, machine), "apply returned null");
            reads.check();
        } catch (Throwable thrown) {
            // The state machine may have caught the exception that terminates an abandoned attempt.
            attempt.checkAbandoned();
            checkJvm(thrown);
            attempt.returned();
            checkStore();
            log(thrown);
            throw new AbortException(revision -> new Outcome.Failed(revision, thrown));
        } finally {
            ended = true;
        }
        attempt.returned();
        checkStore();
        return result;
    }

    /**
     * Logs a failure of the state machine. An exception may be caused by the command and is returned to its submitter,
     * so it is logged at debug level. An {@link Error} indicates a bug and is logged at error level.
     */
    private static void log(Throwable thrown) {
        BiConsumer<String, Throwable> log = thrown instanceof Error ? LOG::error : LOG::debug;
        try {
            log.accept("the state machine threw; the command changes nothing", thrown);
        } catch (RuntimeException | Error faultyMethod) {
            // The logger calls the exception's methods, which the state machine may have overridden. Their failure is
            // ignored, because the outcome must not depend on this peer's log level.
        }
    }

    private void checkJvm(Throwable thrown) {
        Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .filter(VirtualMachineError.class::isInstance)
                .findFirst()
                .ifPresent(error -> {
                    throw attempt.stalled(error);
                });
    }

    private void checkStore() {
        if (fault != null) {
            throw fault;
        }
        if (rejection != null) {
            throw rejection;
        }
    }

    /**
     * Runs a store operation for the state machine and records its failure. Every such operation must use this method.
     */
    @SuppressWarnings("ReferenceEquality") // The check is for the same exception instance that the visitor threw.
    <T extends @Nullable Object> T get(Supplier<T> step) {
        if (ended) {
            throw new IllegalStateException("the command of this transaction has returned");
        }
        try {
            return attempt.read(step);
        } catch (CommandRejectedException rejected) {
            rejection = rejected;
            throw rejected;
        } catch (FaultException failure) {
            if (failure != visitorFailure) {
                fault = failure;
            }
            throw failure;
        } catch (UncheckedIOException failure) {
            if (failure != visitorFailure) {
                fault = new FaultException("cannot read the store: " + failure.getMessage(), failure);
            }
            throw failure;
        }
    }

    /** Runs a store operation that has no result. See {@link #get}. */
    void execute(Runnable step) {
        get(() -> {
            step.run();
            return null;
        });
    }

    /** Reads a key through {@link #get}, and charges the read to the budget. */
    @Nullable
    Bytes read(Keys keys, Bytes key) {
        return reads.charge(key, get(() -> keys.get(key)));
    }

    /**
     * Scans a range through {@link #get}, and charges each key to the budget. The visitor is code of the state machine.
     */
    void scan(BiConsumer<KeyRange, BiPredicate<Bytes, Bytes>> scan, KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
        execute(() -> scan.accept(range, (key, value) -> {
            try {
                reads.charge(key, value);
                return visitor.test(key, value);
            } catch (RuntimeException thrown) {
                visitorFailure = thrown;
                throw thrown;
            }
        }));
    }
}
