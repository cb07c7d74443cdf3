package io.cairn.server.space;

import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import java.util.concurrent.CompletableFuture;

/** The background deletion of compacted rows on this peer. Safe for any thread; never blocks. */
public interface PhysicalCompaction {
    /**
     * Completes when this peer has deleted all rows that a compaction at the revision makes unreadable, or immediately
     * if there are none. Fails with {@link UnavailableException} if the peer stops first, or soon after the requester
     * cancels.
     */
    CompletableFuture<Void> done(long revision, Requester requester);
}
