package io.cairn.consensus;

import org.jspecify.annotations.Nullable;

/**
 * Traces a command through the proposer. The methods must not block. They are called on several threads, and possibly
 * after the command has completed.
 */
public interface WriteTrace {
    /** Decides which commands are traced. */
    @FunctionalInterface
    interface Source {
        /** Called on the proposing thread. Returns null if the command is not traced. */
        @Nullable
        WriteTrace begin();
    }

    /** The command was dequeued into a batch of this size. */
    void batched(int commands, int bytes);

    /** A copy of the command's batch was sent to the leader of this term. */
    void sent(long term);

    /** A leader accepted a copy of the batch. */
    void accepted();

    /** The command's entry was applied. Called on the apply thread. */
    void applied();

    void failed(UnavailableException.Reason reason);
}
