package io.cairn.log.version;

import io.cairn.common.concurrent.Clock;
import io.cairn.log.Proposals;
import io.cairn.log.Requester;
import io.cairn.log.peer.MemberFeatures.Responses;
import io.cairn.statemachine.ClusterVersion;
import io.cairn.statemachine.Restore;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.View;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;

/**
 * Starts a new cluster at the latest version. Whether a cluster is new is read from the replicated state, so all founders
 * agree on it, whenever one of them crashes: each publishes its limits and URLs only after this step.
 */
public record FirstVersion(
        Store store, Supplier<CompletableFuture<Responses>> features, Proposals proposals, Clock clock) {
    /** All founders have just responded to each other. One that stays silent for this long is taken to run this build. */
    static final Duration SILENCE_MAX = Duration.ofSeconds(3);

    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    /** Whether the cluster is at version 1 and has never served, as far as this peer has applied its log. */
    public boolean isOpen() {
        if (store.versions().cluster() > ClusterVersion.INITIAL
                || !store.entryLimits().isEmpty()) {
            return false;
        }
        try (View view = store.view()) {
            return view.members().stream()
                            .allMatch(member -> member.clientUrls().isEmpty())
                    && hasNoDataOfCairn(view);
        }
    }

    /** A snapshot file of etcd names no cluster. */
    private static boolean hasNoDataOfCairn(View view) {
        List<Restore> lineage = view.lineage();
        return lineage.isEmpty() ? view.revision() == 1 : lineage.get(0).sourceCluster() == 0;
    }

    /**
     * Raises the version of a new cluster, unless a founder runs an older build. Call when this peer has caught up. Blocks.
     *
     * @return false if there was no leader; catch up and call again
     */
    public boolean settle() throws InterruptedException {
        try {
            if (isOpen() && !hasOlderFounder() && isOpen()) {
                proposals
                        .propose(new Command.Upgrade(ClusterVersion.LATEST, null), Requester.CLUSTER)
                        .get();
            }
            return true;
        } catch (ExecutionException noLeader) {
            clock.sleep(RETRY_AFTER);
            return false;
        }
    }

    private boolean hasOlderFounder() throws InterruptedException, ExecutionException {
        long deadline = clock.nanoTime() + SILENCE_MAX.toNanos();
        while (true) {
            Responses founders = features.get().get();
            if (founders.received().values().stream()
                    .anyMatch(one -> one.getClusterVersion() < ClusterVersion.LATEST)) {
                return true;
            }
            if (founders.allHave(response -> true) || clock.nanoTime() - deadline >= 0 || !isOpen()) {
                return false;
            }
            clock.sleep(RETRY_AFTER);
        }
    }
}
