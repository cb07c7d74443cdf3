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
import io.cairn.server.rpc.MachineStateException;
import io.cairn.store.Store;
import io.cairn.store.machine.MachineState;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.MachineCode;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether state machine commands may enter the Raft log, where they would stop any member that lacks the state
 * machine. Thread-safe.
 *
 * <p>Until the cluster has an active state machine, this class polls the members for the state machine that they have.
 * Once all have the same one, it is activated through the Raft log. If all members loaded it from a file, the cluster
 * stores the code. Activation does not wait for a learner that is down. If that learner returns with a different
 * embedded state machine, it stops.
 */
final class Activation {
    /**
     * The obstacle that applies while there is no majority or no leader yet, and no member is known to prevent
     * activation.
     */
    private static final Obstacle PENDING =
            new Obstacle(new UnavailableException(UnavailableException.Reason.NOT_SENT), false);

    /**
     * A reason why commands may not enter the Raft log.
     *
     * @param failure the exception that a command fails with
     * @param lasting whether only an operator can remove the obstacle, in which case commands fail without waiting
     */
    record Obstacle(RuntimeException failure, boolean lasting) {
        Obstacle(String reason, boolean lasting) {
            this(new MachineStateException("the state machine is not active: " + reason), lasting);
        }
    }

    private final String peer;
    private final ConfiguredMachine own;
    private final Store store;
    private final CodeUpload upload;
    private final Supplier<CompletableFuture<Responses>> features;
    private final Proposals proposals;
    private CompletableFuture<?> attempt = CompletableFuture.completedFuture(null);

    /** The members' latest responses; null until a majority has responded. */
    private volatile @Nullable Responses members;

    /**
     * Creates the activation.
     *
     * @param peer this peer's name
     */
    Activation(
            String peer,
            ConfiguredMachine own,
            Store store,
            Supplier<CompletableFuture<Responses>> features,
            Proposals proposals) {
        this.peer = peer;
        this.own = own;
        this.store = store;
        this.upload = new CodeUpload(store, proposals);
        this.features = features;
        this.proposals = proposals;
    }

    /** Tries to activate the state machine, unless it is already active or an attempt is under way. Never fails. */
    synchronized CompletableFuture<?> attempt() {
        boolean offersCode = own.file() != null && store.status().machine().active() == null;
        if (attempt.isDone() && (offersCode || (own.isEmbedded() && !isActive()))) {
            attempt = features.get()
                    .thenApply(Responses::withoutSilentLearners)
                    .thenCompose(this::received)
                    .exceptionally(retriedLater -> null);
        }
        return attempt;
    }

    private CompletableFuture<?> received(Responses responses) {
        if (members != null || responses.hasMajority()) {
            members = responses;
        }
        LocalMachine offer = own.offer();
        if (offer == null || localObstacle() != null || disagreement(responses) != null) {
            return CompletableFuture.completedFuture(null);
        }
        MachineFile file = own.file();
        if (file != null
                && responses.allHave(theirs -> !theirs.getMachineChecksum().isEmpty())) {
            return upload.activate(file, true);
        }
        return isActive()
                ? CompletableFuture.completedFuture(null)
                : proposals.propose(new Upgrade(store.status().versions().cluster(), offer.id()), Requester.CLUSTER);
    }

    boolean isActive() {
        return store.status().versions().machine() != null
                && store.status().machine().source() != MachineState.Source.RESTORED;
    }

    /** Returns the reason why commands may not enter the Raft log, or null if they may. */
    @Nullable
    Obstacle obstacle() {
        Responses responses = members;
        if (isActive()) {
            return null;
        }
        Obstacle local = localObstacle();
        if (local != null) {
            return local;
        }
        if (responses == null) {
            return PENDING;
        }
        return Objects.requireNonNullElse(disagreement(responses), PENDING);
    }

    /**
     * Returns the reason why this peer cannot activate its state machine, or null if there is none. Code from a backup
     * runs automatically only if the peers were started with the same file.
     */
    private @Nullable Obstacle localObstacle() {
        MachineFile file = own.file();
        MachineState state = store.status().machine();
        if (state.source() == MachineState.Source.RESTORED && !own.isEmbedded()) {
            MachineCode restored = state.kept().get(0).code();
            if (file == null || !restored.claimsToBeFrom(file.code().checksum())) {
                return new Obstacle(
                        "the cluster was restored; run the backup's code with `cairn machine activate "
                                + MachineCode.abbreviate(restored.checksum())
                                + "`, or the peers' --state-machine files with `cairn machine reload`",
                        true);
            }
        }
        if (own.offer() == null) {
            return new Obstacle(new MachineStateException(peer + " was started without a state machine"), true);
        }
        String tooLarge = file == null ? null : upload.obstacle(file);
        return tooLarge == null ? null : new Obstacle(tooLarge, false);
    }

    private FeaturesResponse features() {
        return MemberFeatures.ofThisBuild(own.offer());
    }

    private @Nullable Obstacle disagreement(Responses responses) {
        Obstacle different = first(responses, theirs -> !haveSameMachine(theirs, features()));
        return different != null
                ? different
                : responses.members().stream()
                        .filter(member -> !responses.received().containsKey(member.id()))
                        .map(member -> new Obstacle(name(member) + " does not respond", false))
                        .findFirst()
                        .orElse(null);
    }

    private @Nullable Obstacle first(Responses responses, Predicate<FeaturesResponse> disagrees) {
        for (Participant member : responses.members()) {
            FeaturesResponse theirs = responses.received().get(member.id());
            if (theirs != null && disagrees.test(theirs)) {
                return new Obstacle(name(member) + difference(theirs), true);
            }
        }
        return null;
    }

    private String difference(FeaturesResponse theirs) {
        if (MemberFeatures.machine(theirs) == null) {
            return " was started without a state machine";
        }
        return " has " + describeMachine(theirs) + ", and this peer has " + describeMachine(features());
    }

    private static String name(Participant member) {
        return "the member at " + member.address();
    }
}
