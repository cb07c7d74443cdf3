package io.cairn.log.version;

import io.cairn.log.Proposals;
import io.cairn.log.Requester;
import io.cairn.log.UpgradeControl;
import io.cairn.log.peer.MemberFeatures.Responses;
import io.cairn.statemachine.Member;
import io.cairn.statemachine.Versions;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.store.View;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Finalizes an upgrade from any peer. A peer that joins is either an invited member or replaces one that is down, and both
 * are obstacles; one that is invited later is checked by the leader when it joins.
 *
 * @param caughtUp a linearizable read
 */
public record Finalizer(
        Supplier<CompletableFuture<View>> caughtUp,
        Supplier<CompletableFuture<Responses>> features,
        Proposals proposals)
        implements UpgradeControl {
    @Override
    public CompletableFuture<Plan> plan() {
        return caughtUp.get().thenCompose(view -> {
            try (view) {
                Versions active = view.versions();
                List<Member> members = view.members();
                return features.get().thenApply(responses -> new UpgradePlanner(active, members, responses).plan());
            }
        });
    }

    @Override
    public CompletableFuture<Plan> finalizeUpgrade() {
        return plan().thenCompose(plan -> plan.isReady() ? raise(plan) : CompletableFuture.completedFuture(plan));
    }

    private CompletableFuture<Plan> raise(Plan plan) {
        Command upgrade =
                new Command.Upgrade(plan.target().cluster(), plan.target().machine());
        return proposals.propose(upgrade, Requester.CLUSTER).thenApply(outcome -> plan);
    }
}
