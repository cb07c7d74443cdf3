package io.cairn.consensus.membership;

import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.bootstrap.PeerUrls;
import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.health.HealthLimits;
import io.cairn.consensus.health.MemberCheck;
import io.cairn.consensus.health.MemberHealth;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.protocol.InitialMember;
import io.cairn.protocol.JoinRequest;
import io.cairn.protocol.JoinResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.ReplicatedState;
import io.cairn.store.cluster.ClaimMember;
import io.cairn.store.cluster.MemberCommand;
import io.cairn.store.cluster.SetMaintenance;
import io.cairn.store.cluster.SetSpare;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.SpareTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader's side of a join. An invited peer is admitted if its data directory has claimed the invitation. A peer
 * that lost its data directory replaces its {@link Predecessor}, provided that the predecessor is down. In both cases,
 * the joiner becomes a learner immediately, so that other changes do not wait while it catches up. It becomes a voter
 * only when it is in sync. Every step is idempotent, and the joiner repeats it until it succeeds. Thread-safe; never
 * blocks.
 */
public record JoinService(
        MemberChanges raft,
        MemberCheck members,
        Supplier<ClusterHealth> view,
        ReplicatedState store,
        Proposals proposals,
        HealthLimits limits,
        BooleanSupplier isFromEtcd)
        implements PeerService.Call {
    private static final Logger LOG = LoggerFactory.getLogger(JoinService.class);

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
        return join.getClaim() == 0 ? admitReplacement(now, request) : admitInvited(now, join);
    }

    private CompletableFuture<PeerResponse.Builder> admitInvited(Configuration now, JoinRequest join) {
        long id = join.getMe().getId();
        Optional<Invitation> invitation = table().invitation(id);
        if (invitation.isEmpty() && now.includes(id)) {
            // The member was removed just as the joiner was added to the configuration.
            return reconfigure(now, without(now.current(), id)).thenApply(done -> {
                throw uninvited();
            });
        }
        if (invitation.orElseThrow(JoinService::uninvited).claim() != join.getClaim()) {
            throw taken();
        }
        return admit(now, now.current(), join, !invitation.get().learner());
    }

    private CompletableFuture<PeerResponse.Builder> admitReplacement(Configuration now, PeerRequest request) {
        JoinRequest join = request.getJoin();
        InitialMember me = join.getMe();
        MemberTable table = table();
        Optional<Predecessor> predecessor = Predecessor.of(me, now, table);
        List<Participant> kept = now.current().stream()
                .filter(p -> !Predecessor.isEarlierAttempt(p, me, table))
                .toList();
        if (predecessor.isEmpty() && kept.equals(now.current()) && !now.includes(me.getId())) {
            throw new PeerRefusalException(Refusal.Reason.NOT_FOUND, "no member named '" + me.getName() + "'");
        }
        if (predecessor
                .filter(found -> found.id() == table.state().spareTable().vacancy())
                .isPresent()) {
            throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, "a spare has begun to replace this member");
        }
        predecessor.ifPresent(found -> requireGone(found, now, join));
        if (predecessor.isPresent() && join.getStep() == JoinRequest.Step.VOTE && now.includes(me.getId())) {
            return removeFirst(now, predecessor.get(), request);
        }
        boolean replacesVoter = predecessor.map(Predecessor::votes).orElse(join.getReplacesVoter());
        return admit(now, kept, join, replacesVoter);
    }

    /**
     * Removes the predecessor, and then continues with the request. Only one voter changes at a time. The predecessor
     * leaves first, so that the majority never depends on the joiner.
     */
    private CompletableFuture<PeerResponse.Builder> removeFirst(
            Configuration now, Predecessor predecessor, PeerRequest request) {
        CompletableFuture<?> checked = predecessor.votes()
                ? check(now, request.getSender(), voters -> voters.without(predecessor.id()))
                : CompletableFuture.completedFuture(null);
        PeerRequest rest = request.toBuilder()
                .setJoin(request.getJoin().toBuilder().setReplacesVoter(predecessor.votes()))
                .build();
        return checked.thenCompose(passed -> inheritMarks(predecessor.id(), request.getSender()))
                .thenCompose(marked -> reconfigure(now, without(now.current(), predecessor.id())))
                .thenCompose(done -> handle(rest));
    }

    /**
     * Copies the predecessor's spare and maintenance marks to the joiner, so that a member keeps them when it loses its
     * disk.
     */
    private CompletableFuture<?> inheritMarks(long predecessor, long joiner) {
        SpareTable table = store.cluster().spareTable();
        List<MemberCommand> marks = new ArrayList<>();

        if (table.maintenance().contains(predecessor)) {
            marks.add(new SetMaintenance(joiner, true));
        }
        table.spare(predecessor).ifPresent(spare -> marks.add(new SetSpare(joiner, spare.afterMillis())));
        return CompletableFuture.allOf(marks.stream()
                        .map(mark -> proposals.propose(mark, Requester.CLUSTER))
                        .toArray(CompletableFuture[]::new))
                .exceptionally(failure -> {
                    throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, String.valueOf(failure));
                });
    }

    /**
     * Adds the joiner to the configuration at its address, and promotes it in the last step of the join.
     *
     * @param kept the participants that stay in the configuration
     * @param isToVote false if the joiner remains a learner
     */
    private CompletableFuture<PeerResponse.Builder> admit(
            Configuration now, List<Participant> kept, JoinRequest join, boolean isToVote) {
        InitialMember me = join.getMe();
        boolean last = join.getStep() == JoinRequest.Step.VOTE;
        if (last && !now.includes(me.getId())) {
            throw new PeerRefusalException(Refusal.Reason.NOT_READY, "not a learner yet");
        }
        boolean wasVoter = now.hasVoter(me.getId());
        boolean voter = wasVoter || last && isToVote;
        List<Participant> next = new ArrayList<>(without(kept, me.getId()));
        next.add(new Participant(me.getId(), me.getPeerUrl(), voter));
        JoinResponse.Builder response =
                JoinResponse.newBuilder().setLearner(last && !voter).setReplacesVoter(isToVote && join.getClaim() == 0);
        if (Set.copyOf(next).equals(Set.copyOf(now.current()))) {
            return CompletableFuture.completedFuture(accepted(response));
        }
        CompletableFuture<?> changed = voter == wasVoter
                ? reconfigure(now, next)
                : check(now, me.getId(), voters -> voters.with(me.getId()))
                        .thenCompose(passed -> reconfigure(now, next));
        return changed.thenApply(done -> accepted(response));
    }

    private MemberTable table() {
        return new MemberTable(store.cluster());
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
        return PeerResponse.newBuilder()
                .setJoin(response.setCommit(raft.commit()).setFromEtcd(isFromEtcd.getAsBoolean()));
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

    private static List<Participant> without(List<Participant> participants, long id) {
        return participants.stream().filter(p -> p.id() != id).toList();
    }

    /**
     * Protects a live member from a joiner with a mistyped data directory. The joiner's catch-up does not affect that
     * member, so the joiner may begin as soon as the predecessor stops responding. Removing the predecessor requires a
     * long silence, or evidence that its process is gone.
     */
    private void requireGone(Predecessor predecessor, Configuration now, JoinRequest join) {
        MemberHealth member = view.get().member(predecessor.id());
        boolean unreachable = raft.replication(predecessor.id()) == ReplicationState.UNREACHABLE;
        boolean removes = join.getStep() == JoinRequest.Step.VOTE;
        // One failed heartbeat makes a member unreachable, which is not enough evidence to admit a joiner at another
        // address.
        boolean mayCatchUp = !member.hasResponded(limits.silenceMax())
                || now.address(predecessor.id()).equals(Optional.of(join.getMe().getPeerUrl()));
        boolean hasEvidence =
                unreachable && (removes ? hasTakenAddress(join.getMe().getId(), predecessor, now) : mayCatchUp);
        if (!member.isSilentFor(limits.gone()) && !hasEvidence) {
            throw new PeerRefusalException(
                    Refusal.Reason.STILL_ALIVE,
                    "the member of that name, " + Long.toHexString(predecessor.id()) + ", has been silent for only "
                            + TimeUnit.NANOSECONDS.toMillis(member.silenceNanos()) + " ms");
        }
    }

    /**
     * Returns whether the joiner acknowledges entries at the predecessor's address. That proves that the predecessor is
     * gone, since only one process can listen there.
     */
    private boolean hasTakenAddress(long joiner, Predecessor predecessor, Configuration now) {
        return now.address(joiner).equals(now.address(predecessor.id()))
                && raft.replication(joiner).isInSync();
    }

    /**
     * Fails unless the joiner and a majority of the planned voters acknowledge a new entry, and the joiner has space.
     * The joiner cannot check this itself. It knows only that it has the entries that were committed when it was added,
     * which may be long ago.
     */
    private CompletableFuture<?> check(Configuration now, long joiner, UnaryOperator<VoterSet> change) {
        return members.check(VoterSet.idsWith(now, joiner)).thenAccept(health -> {
            health.member(joiner)
                    .problem()
                    .or(() -> health.spaceProblem(joiner))
                    .ifPresent(problem -> {
                        throw new PeerRefusalException(Refusal.Reason.NOT_READY, "this peer " + problem);
                    });
            VoterSet planned = change.apply(VoterSet.of(health));
            if (!planned.hasQuorum()) {
                throw new PeerRefusalException(Refusal.Reason.NOT_READY, planned.shortfall());
            }
        });
    }

    /**
     * Changes the configuration. Every failure is reported as a rejection, even if its outcome is unknown, because the
     * step is safe to repeat.
     */
    private CompletableFuture<?> reconfigure(Configuration from, List<Participant> to) {
        LOG.info("changing the configuration from {} to {}", from.current(), to);
        return raft.reconfigure(from, to).exceptionally(failure -> {
            throw new PeerRefusalException(
                    Refusal.Reason.TOO_BUSY, String.valueOf(MemberChangeExecutor.cause(failure)));
        });
    }
}
