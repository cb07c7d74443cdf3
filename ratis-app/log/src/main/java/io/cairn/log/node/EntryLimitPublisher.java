package io.cairn.log.node;

import io.cairn.log.Proposals;
import io.cairn.log.Requester;
import io.cairn.log.peer.MemberFeatures;
import io.cairn.log.proto.FeaturesResponse;
import io.cairn.statemachine.command.Command.PublishEntryLimit;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Publishes this peer's {@link io.cairn.statemachine.store.EntryLimit}. A peer of an earlier build would stop at that
 * command, so the cluster's first one waits until all members are upgraded.
 *
 * @param published the limits in the store, by member id
 */
record EntryLimitPublisher(
        PublishEntryLimit own, Supplier<Map<Long, Long>> published, MemberFeatures features, Proposals proposals) {
    /** Longer than the calls and proposals take to fail by themselves. */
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
            if (!isPublished() && isUpgraded()) {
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

    private boolean isUpgraded() throws InterruptedException, ExecutionException, TimeoutException {
        return !published.get().isEmpty()
                || features.query()
                        .get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .allHave(FeaturesResponse::getEntryLimits);
    }
}
