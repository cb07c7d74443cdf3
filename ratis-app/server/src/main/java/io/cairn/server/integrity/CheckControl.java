package io.cairn.server.integrity;

import io.cairn.api.admin.DescribeCheckResponse;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** What operators can do with the full checks. Thread-safe; never blocks. */
public interface CheckControl {
    /**
     * Begins a check. Completes with the Raft log index of that check, or of a later check. Fails with
     * {@link UnavailableException}.
     */
    CompletableFuture<Long> begin(Requester requester);

    /** The newest check that this peer knows of. */
    CompletableFuture<DescribeCheckResponse> describe();

    /** The time between scheduled checks; zero if there are none. */
    Duration interval();

    /**
     * Describes the known damage to this peer's store if the peer is the only member, and so cannot repair it;
     * otherwise empty.
     */
    String damage();
}
