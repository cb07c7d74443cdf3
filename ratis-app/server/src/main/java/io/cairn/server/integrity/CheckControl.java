package io.cairn.server.integrity;

import io.cairn.api.admin.DescribeCheckResponse;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** What operators can do with the full checks. Thread-safe; never blocks. */
public interface CheckControl {
    /** Completes with the index of the check, or of a later one. Fails with {@link UnavailableException}. */
    CompletableFuture<Long> begin(Requester requester);

    /** The newest check that this peer knows of. */
    CompletableFuture<DescribeCheckResponse> describe();

    /** The time between scheduled checks; zero if there are none. */
    Duration interval();

    /** What is known to be wrong with this peer's store, if it is the only member and so cannot repair it; otherwise empty. */
    String damage();
}
