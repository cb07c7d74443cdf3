package io.cairn.server.integrity;

import io.cairn.api.admin.DescribeCheckResponse;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The operations that operators can perform on full checks. Thread-safe and non-blocking. */
public interface CheckControl {
    /**
     * Begins a check. Completes with the Raft log index of that check, or of a later check. Fails with
     * {@link UnavailableException}.
     */
    CompletableFuture<Long> begin(Requester requester);

    /** Returns the newest check that this peer knows of. */
    CompletableFuture<DescribeCheckResponse> describe();

    /** Returns the time between scheduled checks; zero if there are none. */
    Duration interval();

    /**
     * Returns a description of the known corruption in this peer's store if the peer is the only member and therefore
     * cannot repair it. Returns an empty string otherwise.
     */
    String corruption();
}
