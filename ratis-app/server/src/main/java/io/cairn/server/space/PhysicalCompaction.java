package io.cairn.server.space;

import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import java.util.concurrent.CompletableFuture;

/** The background deletion of compacted rows on this peer. Safe for any thread; never blocks. */
public interface PhysicalCompaction {
    /**
     * Completes when no row that a compaction at the revision makes unreadable is left on this peer's disk; at once
     * when there is none. Fails with {@link UnavailableException} when the peer stops first, or soon after the requester cancels.
     */
    CompletableFuture<Void> done(long revision, Requester requester);
}
