package io.cairn.consensus.version;

import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.peer.MemberFeatures.Responses;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Versions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Raises the version of a newly bootstrapped cluster to the latest version, if all initial members support it. An empty
 * store has the oldest version, because the initial members may run different builds. A new cluster has no earlier
 * build to roll back to, so no operator has to finalize the version.
 */
public record InitialVersion(
        Supplier<Versions> active, Supplier<CompletableFuture<Responses>> features, Proposals proposals) {
    private static final Logger LOG = LoggerFactory.getLogger(InitialVersion.class);

    /**
     * The timeout of the attempt to raise the version. Every initial member makes the attempt, so a member that times
     * out leaves it to the others.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Blocks, with a timeout. Does nothing if a member is down or runs an older build. */
    public void raise() throws InterruptedException {
        int latest = ClusterVersion.latest();
        if (active.get().cluster() == latest) {
            return;
        }
        try {
            if (await(features.get()).allHave(member -> member.getClusterVersion() >= latest)) {
                await(proposals.propose(new Upgrade(latest, null), Requester.CLUSTER));
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("could not raise the new cluster to version {}: {}", latest, e.toString());
        }
    }

    private static <T> T await(CompletableFuture<T> future)
            throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
