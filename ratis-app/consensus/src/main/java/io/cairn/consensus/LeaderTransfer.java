package io.cairn.consensus;

import java.util.concurrent.CompletableFuture;

/** Transfers leadership; called on the leader. Thread-safe; never blocks. */
public interface LeaderTransfer {
    /** The outcome of a transfer. */
    enum Result {
        /** The target member is now the leader, as far as this peer knows. */
        DONE,
        /** This peer is not the leader. */
        NOT_LEADER,
        /** The target is unknown or a learner. */
        BAD_TRANSFEREE,
        /** The target member did not become the leader in time. */
        TIMED_OUT
    }

    /**
     * Transfers leadership to a member. Fails with {@link MemberControl.MemberChangeException} if the member is not in
     * sync, or has a much slower disk than the leader. Writes pause during a transfer, so a transfer to such a member
     * would block them for several seconds.
     */
    CompletableFuture<Result> transfer(long member);
}
