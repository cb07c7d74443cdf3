package io.cairn.consensus;

import java.util.concurrent.CompletableFuture;

/** Transfers leadership; called on the leader. Thread-safe; never blocks. */
public interface LeaderTransfer {
    /** The outcome of a transfer. */
    enum Result {
        /** The target member is now the leader, as far as this peer knows. */
        DONE,
        /** This peer does not lead. */
        NOT_LEADER,
        /** The target is unknown or a learner. */
        BAD_TRANSFEREE,
        /** The member did not take over in time. */
        TIMED_OUT
    }

    /**
     * Fails with {@link MemberControl.MemberChangeException} if the member cannot take the next entry. Writes pause
     * during a transfer, so they would otherwise wait for that member to catch up.
     */
    CompletableFuture<Result> transfer(long member);
}
