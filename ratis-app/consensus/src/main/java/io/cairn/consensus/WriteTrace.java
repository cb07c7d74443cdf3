package io.cairn.consensus;

import org.jspecify.annotations.Nullable;

/** Traces a command through the proposer. Called on several threads, even after completion; must be quick. */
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

    /** A copy of its batch was sent to the leader of this term. */
    void sent(long term);

    /** A leader accepted a copy. */
    void accepted();

    /** Its entry was applied. On the apply thread. */
    void applied();

    void failed(UnavailableException.Reason reason);
}
