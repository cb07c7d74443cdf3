package io.cairn.store.command;

import io.cairn.common.Bytes;
import io.cairn.store.model.MachineCode;

/**
 * Changes the code of the state machine, or suspends or resumes the state machine. Only peers propose these commands.
 */
public sealed interface MachineControl extends Command {
    /**
     * Stores a chunk of a jar, which has no effect until the jar is activated.
     *
     * @param digest see {@link MachineCode#digest}
     * @param chunk the number of the chunk, from 0
     */
    record StoreCode(Bytes digest, int chunk, Bytes content) implements MachineControl {}

    /**
     * Activates code whose chunks are all stored. If the state machine was suspended because a call stalled, an
     * activation by an operator also resumes it.
     *
     * @param automatic whether a peer initiated the activation, in which case it never replaces stored code that is
     *     already active
     */
    record ActivateCode(MachineCode code, boolean automatic) implements MachineControl {}

    /**
     * Suspends the state machine because the peers' data differs, or adds keys and logs to those that an existing
     * suspension blocks.
     *
     * @param index the entry after which the data was compared. The command is ignored if the peers have since agreed
     *     on one copy of the data
     * @param fence the keys and logs that clients must not use
     */
    record Suspend(long index, String reason, WriteSet fence) implements MachineControl {}

    /**
     * Chooses the copy of the data that all peers continue from after their data has diverged.
     *
     * @param suspension the index of the entry that began the suspension
     * @param fingerprint the fingerprint that the copy had when the suspension began
     */
    record ChooseCopy(long suspension, long fingerprint) implements MachineControl {}

    /** Ends the suspension that began at the given entry. If the data differed, a copy must have been chosen. */
    record Resume(long suspension) implements MachineControl {}

    /** Reschedules or discards all failed timers. */
    record ResolveFailedTimers(boolean discard) implements MachineControl {}
}
