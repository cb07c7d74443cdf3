package io.cairn.consensus.node;

import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.store.cluster.PublishEntryLimit;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Publishes this peer's {@link io.cairn.store.entry.EntryLimit}.
 *
 * @param published the limits in the store, by member id
 */
record EntryLimitPublisher(PublishEntryLimit own, Supplier<Map<Long, Long>> published, Proposals proposals) {
    /** How long one attempt waits for its proposal. It is longer than the proposal's own timeout. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /** Blocks until the store has this peer's limit. */
    void publish() throws InterruptedException {
        while (!tryPublish()) {
            TimeUnit.MILLISECONDS.sleep(RETRY_INTERVAL.toMillis());
        }
    }

    /** Makes one attempt, if any is needed, and returns whether the store has this peer's limit. */
    boolean tryPublish() throws InterruptedException {
        try {
            if (!isPublished()) {
                proposals.propose(own, Requester.CLUSTER).get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (ExecutionException | TimeoutException noLeader) {
            return false;
        }
        return isPublished();
    }

    private boolean isPublished() {
        return published.get().getOrDefault(own.member(), 0L) == own.bytes();
    }
}
