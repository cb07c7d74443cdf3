package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.command.Versions;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.MachineCode;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Supplies the code of the state machine to the store, and decides where and for how long it runs. */
@FunctionalInterface
public interface MachineDriver {
    /**
     * Returns the instance to call, on the thread that will call it. May block while the code loads.
     *
     * @param code the kept code that is active; null if each peer runs its own instance
     * @param jar reads that code from the store
     * @throws FaultException if this peer does not have the state machine. Any other exception is a stall
     */
    StateMachine resolve(Versions versions, @Nullable MachineCode code, Supplier<Bytes> jar);

    /**
     * Executes an entry that may call the state machine, and returns the attempt that counts. Each attempt that is
     * obtained must be run.
     */
    default <T> EntryAttempt<T> execute(long index, Supplier<EntryAttempt<T>> attempts) {
        EntryAttempt<T> attempt = attempts.get();
        attempt.run();
        return attempt;
    }

    /**
     * Called for the entry at which the peers continue from another copy of the data than this store has.
     *
     * @throws FaultException unless the store is to go on with its own copy
     */
    default void superseded(long index) {
        throw new FaultException(
                "at Raft log entry " + index + ", the cluster continued from another copy of the data");
    }

    /** Whether a call of the state machine keeps this peer from applying entries. Thread-safe. */
    default boolean isStalled() {
        return false;
    }

    /** A driver that calls one instance on the apply thread, for as long as it takes. */
    static MachineDriver of(@Nullable StateMachine machine) {
        return (versions, code, jar) -> require(versions, machine);
    }

    /** Returns a peer's own instance, unless it is not the state machine that the cluster runs. */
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
