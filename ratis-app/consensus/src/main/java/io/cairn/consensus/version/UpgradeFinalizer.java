package io.cairn.consensus.version;

import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UpgradeControl;
import io.cairn.consensus.peer.MemberFeatures.Responses;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.command.Command;
import io.cairn.store.machine.Upgrade;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Finalizes an upgrade from any peer. A joining peer cannot escape the version check. Either it was added with
 * {@code member add} and has not joined yet, or it replaces a member that is down. Both cases block the upgrade. If a
 * peer is added later, the leader checks that peer's version when the peer joins.
 *
 * @param caughtUp a linearizable read
 */
public record UpgradeFinalizer(
        Supplier<CompletableFuture<ClusterState>> caughtUp,
        Supplier<CompletableFuture<Responses>> features,
        Proposals proposals)
        implements UpgradeControl {
    @Override
    public CompletableFuture<Plan> plan() {
        return caughtUp.get()
                .thenCompose(cluster -> features.get()
                        .thenApply(responses ->
                                new UpgradePlanner(cluster.versions(), cluster.members(), responses).plan()));
    }

    @Override
    public CompletableFuture<Plan> finalizeUpgrade() {
        return plan().thenCompose(plan -> plan.isReady() ? raise(plan) : CompletableFuture.completedFuture(plan));
    }

    private CompletableFuture<Plan> raise(Plan plan) {
        Command upgrade = new Upgrade(plan.target().cluster(), plan.target().machine());
        return proposals.propose(upgrade, Requester.CLUSTER).thenApply(outcome -> plan);
    }
}
