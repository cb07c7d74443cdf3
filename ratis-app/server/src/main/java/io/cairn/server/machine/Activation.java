package io.cairn.server.machine;

import static io.cairn.consensus.peer.MemberFeatures.describeMachine;
import static io.cairn.consensus.peer.MemberFeatures.haveSameMachine;

import io.cairn.consensus.LocalMachine;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.peer.MemberFeatures;
import io.cairn.consensus.peer.MemberFeatures.Responses;
import io.cairn.protocol.FeaturesResponse;
import io.cairn.server.rpc.NoStateMachineException;
import io.cairn.store.command.Command;
import io.cairn.store.command.Versions;
import io.cairn.store.model.Configuration.Participant;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether state machine commands may enter the Raft log, where they would stop any member that lacks the
 * machine. Until the cluster has an active machine, this class asks the members which machine they have; once all have
 * the same one, it is activated through the Raft log. Thread-safe.
 */
final class Activation {
    /** No member is known to prevent activation, but there is no majority or no leader yet. */
    private static final Obstacle PENDING =
            new Obstacle(new UnavailableException(UnavailableException.Reason.NOT_SENT), false);

    /**
     * A reason why commands may not enter the Raft log.
     *
     * @param failure the exception that a command fails with
     * @param lasting whether only an operator can remove the obstacle, so that a command need not wait
     */
    record Obstacle(RuntimeException failure, boolean lasting) {
        Obstacle(String reason, boolean lasting) {
            this(new NoStateMachineException("the state machine is not active: " + reason), lasting);
        }
    }

    private final FeaturesResponse own;
    private final Supplier<Versions> versions;
    private final Supplier<CompletableFuture<Responses>> features;
    private final Proposals proposals;
    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);

    /** The members' latest responses; null until a majority has responded. */
    private volatile @Nullable Responses members;

    Activation(
            LocalMachine own,
            Supplier<Versions> versions,
            Supplier<CompletableFuture<Responses>> features,
            Proposals proposals) {
        this.own = MemberFeatures.ofThisBuild(own);
        this.versions = versions;
        this.features = features;
        this.proposals = proposals;
    }

    /** Tries to activate the machine, unless it is already active or an attempt is under way. Never fails. */
    synchronized CompletableFuture<?> attempt() {
        if (attempt.isDone() && versions.get().machine() == null) {
            attempt = features.get().thenCompose(this::received).exceptionally(retriedLater -> null);
        }
        return attempt;
    }

    private CompletableFuture<?> received(Responses responses) {
        if (members != null || responses.hasMajority()) {
            members = responses;
        }
        int cluster = versions.get().cluster();
        return disagreement(responses) == null
                ? proposals.propose(new Command.Upgrade(cluster, MemberFeatures.machine(own)), Requester.CLUSTER)
                : CompletableFuture.completedFuture(null);
    }

    /** Returns null if commands may enter the Raft log. */
    @Nullable
    Obstacle obstacle() {
        Responses responses = members;
        if (versions.get().machine() != null) {
            return null;
        }
        if (responses == null) {
            return PENDING;
        }
        return Objects.requireNonNullElse(disagreement(responses), PENDING);
    }

    private @Nullable Obstacle disagreement(Responses responses) {
        Obstacle different = first(responses, theirs -> !haveSameMachine(theirs, own));
        return different != null
                ? different
                : responses.members().stream()
                        .filter(member -> !responses.received().containsKey(member.id()))
                        .map(member -> new Obstacle(name(member) + " does not respond", false))
                        .findFirst()
                        .orElse(null);
    }

    private @Nullable Obstacle first(Responses responses, Predicate<FeaturesResponse> inTheWay) {
        for (Participant member : responses.members()) {
            FeaturesResponse theirs = responses.received().get(member.id());
            if (theirs != null && inTheWay.test(theirs)) {
                return new Obstacle(name(member) + difference(theirs), true);
            }
        }
        return null;
    }

    private String difference(FeaturesResponse theirs) {
        if (MemberFeatures.machine(theirs) == null) {
            return " was started without a state machine";
        }
        return " has " + describeMachine(theirs) + ", and this peer has " + describeMachine(own);
    }

    private static String name(Participant member) {
        return "the member at " + member.address();
    }
}
