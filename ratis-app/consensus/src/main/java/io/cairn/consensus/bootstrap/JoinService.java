package io.cairn.consensus.bootstrap;

import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.protocol.InitialMember;
import io.cairn.protocol.JoinRequest;
import io.cairn.protocol.JoinResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.ReplicatedState;
import io.cairn.store.command.ClusterCommand.ClaimMember;
import io.cairn.store.command.Outcome;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's side of a join. An invited peer is admitted if it holds the claim. A peer that lost its data directory
 * replaces the old identities with its name, provided they are dead.
 */
public final class JoinService implements PeerService.Call {
    /**
     * An old identity that responded within this many election timeouts is alive, so the joiner was started with a
     * mistyped data directory.
     */
    private static final int SILENT_ELECTION_TIMEOUTS = 3;

    private final MemberChanges raft;
    private final OngoingChange change;
    private final ReplicatedState store;
    private final Proposals proposals;
    private final Duration electionTimeout;

    public JoinService(MemberChanges raft, ReplicatedState store, Proposals proposals, Duration electionTimeout) {
        this.raft = raft;
        this.change = new OngoingChange(raft);
        this.store = store;
        this.proposals = proposals;
        this.electionTimeout = electionTimeout;
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        JoinRequest join = request.getJoin();
        if (!raft.leadsReady()) {
            throw new PeerRefusalException(Refusal.Reason.NOT_LEADER, "not the leader");
        }
        if (request.getSender() != join.getMe().getId()) {
            throw new PeerRefusalException(Refusal.Reason.INVALID, "a peer can only join for itself");
        }
        requireVersion(join);
        if (join.getStep() == JoinRequest.Step.CLAIM) {
            return claim(join);
        }
        if (!PeerUrls.isAddress(join.getMe().getPeerUrl())) {
            throw new PeerRefusalException(Refusal.Reason.INVALID, "no host:port to reach the joiner at");
        }
        Configuration now = raft.configuration();
        if (!now.isStable()) {
            throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, "another configuration change is in progress");
        }
        if (join.getClaim() != 0 && now.includes(join.getMe().getId()) && !isInvited(join)) {
            return change.reconfigure(now, without(now, join.getMe().getId())).thenApply(done -> {
                throw uninvited();
            });
        }
        boolean vote = join.getStep() == JoinRequest.Step.VOTE && !staysLearner(now, join);
        List<Participant> next = join.getClaim() == 0 ? next(now, join, vote) : withInvited(now, join, vote);
        OptionalLong lostVoter = join.getClaim() == 0 ? lostVoter(now, join.getMe()) : OptionalLong.empty();
        if (vote && lostVoter.isPresent()) {
            // One voter changes at a time. The lost voter is removed first, so that the majority never depends on the
            // joiner.
            PeerRequest rest = request.toBuilder()
                    .setJoin(join.toBuilder().setReplacesVoter(true))
                    .build();
            return change.reconfigure(now, without(now, lostVoter.getAsLong())).thenCompose(done -> handle(rest));
        }
        JoinResponse.Builder response = JoinResponse.newBuilder()
                .setLearner(join.getStep() == JoinRequest.Step.VOTE && !vote)
                .setReplacesVoter(lostVoter.isPresent());
        if (Set.copyOf(next).equals(Set.copyOf(now.current()))) {
            return CompletableFuture.completedFuture(accepted(response));
        }
        return change.reconfigure(now, next).thenApply(done -> accepted(response));
    }

    private OptionalLong lostVoter(Configuration now, InitialMember joiner) {
        Set<Long> old = oldIdentities(now, joiner);
        return now.current().stream()
                .filter(p -> p.voter() && old.contains(p.id()))
                .mapToLong(Participant::id)
                .findFirst();
    }

    private void requireVersion(JoinRequest join) {
        int supported = join.getClusterVersion();
        int active = store.cluster().versions().cluster();
        if (supported < active) {
            // NOT_FOUND is used because it makes joiners of all builds give up and show the message.
            throw new PeerRefusalException(
                    Refusal.Reason.NOT_FOUND,
                    "the cluster is at version " + active + ", and this build runs only up to cluster version "
                            + supported + "; start this peer with the build of the other members");
        }
    }

    private PeerResponse.Builder accepted(JoinResponse.Builder response) {
        return PeerResponse.newBuilder().setJoin(response.setCommit(raft.commit()));
    }

    private CompletableFuture<PeerResponse.Builder> claim(JoinRequest join) {
        InitialMember me = join.getMe();
        if (store.cluster().members().stream().anyMatch(m -> m.name().equals(me.getName()) && m.id() != me.getId())) {
            throw new PeerRefusalException(
                    Refusal.Reason.TAKEN, "there is another member named '" + me.getName() + "'; choose a new name");
        }
        return proposals
                .propose(new ClaimMember(me.getId(), join.getClaim()), Requester.CLUSTER)
                .thenApply(outcome -> {
                    if (outcome instanceof Outcome.Rejected rejected) {
                        throw rejected.reason() == Outcome.Reason.MEMBER_NOT_FOUND ? uninvited() : taken();
                    }
                    return accepted(JoinResponse.newBuilder());
                });
    }

    private static PeerRefusalException uninvited() {
        return new PeerRefusalException(
                Refusal.Reason.NOT_FOUND, "the invitation was withdrawn: the member was removed");
    }

    private static PeerRefusalException taken() {
        return new PeerRefusalException(
                Refusal.Reason.TAKEN,
                "another data directory has already joined as this member: start the peer with that one; if it is lost,"
                        + " remove the member, add it again, and start the peer on an empty directory");
    }

    /** Whether the joiner has an invitation. Also false if the member was removed just as replication to it began. */
    private boolean isInvited(JoinRequest join) {
        return store.cluster().invitations().stream()
                .anyMatch(i -> i.id() == join.getMe().getId());
    }

    private static List<Participant> without(Configuration now, long id) {
        return now.current().stream().filter(p -> p.id() != id).toList();
    }

    private Invitation invitation(JoinRequest join) {
        Invitation invitation = store.cluster().invitations().stream()
                .filter(i -> i.id() == join.getMe().getId())
                .findFirst()
                .orElseThrow(JoinService::uninvited);
        if (invitation.claim() != join.getClaim()) {
            throw taken();
        }
        return invitation;
    }

    /** True if the joiner was invited as a learner or replaces one. */
    private boolean staysLearner(Configuration now, JoinRequest join) {
        boolean votes =
                now.current().stream().anyMatch(p -> p.id() == join.getMe().getId() && p.voter());
        if (join.getClaim() != 0) {
            return invitation(join).learner() && !votes;
        }
        return !votes
                && !join.getReplacesVoter()
                && lostVoter(now, join.getMe()).isEmpty();
    }

    private List<Participant> withInvited(Configuration now, JoinRequest join, boolean vote) {
        invitation(join);
        InitialMember me = join.getMe();
        List<Participant> next = new ArrayList<>(now.current());
        Participant present =
                next.stream().filter(p -> p.id() == me.getId()).findFirst().orElse(null);
        if (present == null && join.getStep() == JoinRequest.Step.VOTE) {
            throw new PeerRefusalException(Refusal.Reason.NOT_READY, "not a listener yet");
        }
        boolean voter = vote || present != null && present.voter();
        next.remove(present);
        next.add(new Participant(me.getId(), me.getPeerUrl(), voter));
        return next;
    }

    private List<Participant> next(Configuration now, JoinRequest join, boolean vote) {
        InitialMember joiner = join.getMe();
        Set<Long> old = oldIdentities(now, joiner);
        boolean present = now.includes(joiner.getId());
        if (old.isEmpty() && !present) {
            throw new PeerRefusalException(Refusal.Reason.NOT_FOUND, "no member named '" + joiner.getName() + "'");
        }
        if (!present && join.getStep() == JoinRequest.Step.VOTE) {
            throw new PeerRefusalException(Refusal.Reason.NOT_READY, "not a listener yet");
        }
        requireDead(now, old);
        List<Participant> next = new ArrayList<>();
        for (Participant p : now.current()) {
            boolean replaced = old.contains(p.id()) && !p.voter();
            if (!replaced && p.id() != joiner.getId()) {
                next.add(p);
            }
        }
        boolean voter = vote || now.current().stream().anyMatch(p -> p.id() == joiner.getId() && p.voter());
        next.add(new Participant(joiner.getId(), joiner.getPeerUrl(), voter));
        return next;
    }

    /** Other members with the joiner's name or address. */
    private Set<Long> oldIdentities(Configuration now, InitialMember joiner) {
        Set<Long> named;
        named = store.cluster().members().stream()
                .filter(m -> m.name().equals(joiner.getName()))
                .map(Member::id)
                .collect(Collectors.toSet());
        return now.current().stream()
                .filter(p -> p.id() != joiner.getId())
                .filter(p -> named.contains(p.id()) || p.address().equals(joiner.getPeerUrl()))
                .map(Participant::id)
                .collect(Collectors.toSet());
    }

    private void requireDead(Configuration now, Set<Long> old) {
        long silentMillis = SILENT_ELECTION_TIMEOUTS * electionTimeout.toMillis();
        for (Participant p : now.current()) {
            // The leader gets no responses from itself, but is obviously alive.
            long silent = p.id() == raft.leader() ? 0 : raft.silentMillis(p.id());
            if (p.voter() && old.contains(p.id()) && silent < silentMillis) {
                throw new PeerRefusalException(
                        Refusal.Reason.STILL_ALIVE,
                        "the member of that name, " + Long.toHexString(p.id()) + ", responded " + silent + " ms ago");
            }
        }
    }

    /**
     * The latest configuration change requested by a joiner. It completes when the joiner has caught up, which can take
     * far longer than one call. Retries wait for the same change, since a second one would be rejected. Thread-safe.
     */
    static final class OngoingChange {
        private static final Logger LOG = LoggerFactory.getLogger(OngoingChange.class);

        private record Requested(long term, Set<Participant> to, CompletableFuture<?> done) {}

        private final MemberChanges raft;
        private @Nullable Requested last;

        OngoingChange(MemberChanges raft) {
            this.raft = raft;
        }

        /**
         * Fails with {@link PeerRefusalException} if the change failed or its outcome is unknown: join steps are idempotent and
         * retried until they succeed. Never blocks.
         */
        synchronized CompletableFuture<?> reconfigure(Configuration from, List<Participant> to) {
            Requested before = last;
            long term = raft.term();
            if (before != null
                    && before.term() == term
                    && before.to().equals(Set.copyOf(to))
                    && !before.done().isDone()) {
                return before.done();
            }
            LOG.info("changing the configuration from {} to {}", from.current(), to);
            CompletableFuture<?> done = raft.reconfigure(from, to).exceptionally(failure -> {
                throw retryable(failure);
            });
            last = new Requested(term, Set.copyOf(to), done);
            return done;
        }

        private static PeerRefusalException retryable(Throwable failure) {
            Throwable cause =
                    failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
            return new PeerRefusalException(Refusal.Reason.TOO_BUSY, String.valueOf(cause));
        }
    }
}
