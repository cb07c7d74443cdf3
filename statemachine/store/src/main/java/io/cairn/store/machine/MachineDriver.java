package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.Versions;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Supplies the code of the state machine to the store, and decides on which thread and for how long that code runs. */
@FunctionalInterface
public interface MachineDriver {
    /**
     * Returns the instance of the state machine. This method runs on the thread that will call the instance, and may
     * block while the code loads.
     *
     * @param code the stored code that is active, or null if each peer runs its own embedded instance
     * @param jar reads the active code from the store
     * @throws FaultException if this peer does not have the state machine. Any other exception counts as a stall.
     */
    StateMachine resolve(Versions versions, @Nullable MachineCode code, Supplier<Bytes> jar);

    /**
     * Executes an entry that may call the state machine, and returns the attempt whose result the store writes. Each
     * attempt that is obtained from the supplier must be run.
     */
    default <T> EntryAttempt<T> execute(long index, Supplier<EntryAttempt<T>> attempts) {
        EntryAttempt<T> attempt = attempts.get();
        attempt.run();
        return attempt;
    }

    /**
     * Called when the cluster resumes after a divergence, if the operator has chosen a copy of the data that differs
     * from this store's copy.
     *
     * @throws FaultException unless the store should continue with its own copy
     */
    default void superseded(long index) {
        throw new FaultException(
                "at Raft log entry " + index + ", the cluster continued from another copy of the data");
    }

    /** Returns the time that calls are measured with. Thread-safe. */
    default long nanoTime() {
        return 0;
    }

    /** Returns whether a call of the state machine prevents this peer from applying entries. Thread-safe. */
    default boolean isStalled() {
        return false;
    }

    /** Returns a driver that calls one instance on the apply thread, without a timeout. */
    static MachineDriver of(@Nullable StateMachine machine) {
        return (versions, code, jar) -> require(versions, machine);
    }

    /**
     * Returns a peer's embedded instance.
     *
     * @throws FaultException if the instance is missing or does not match the state machine that the cluster runs
     */
    static StateMachine require(Versions versions, @Nullable StateMachine own) {
        String mismatch = versions.mismatchWith(own);
        if (mismatch != null) {
            throw new FaultException(mismatch);
        }
        if (own == null) {
            throw new FaultException(
                    "the Raft log has a command for a state machine, and this peer was started without its state"
                            + " machine");
        }
        return own;
    }
}
