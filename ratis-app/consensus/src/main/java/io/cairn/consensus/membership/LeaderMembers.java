package io.cairn.consensus.membership;

import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberChangeException.Reason;
import io.cairn.consensus.MemberControl.MemberProgress;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.bootstrap.PeerUrls;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.Refusal;
import io.cairn.protocol.RemovedRequest;
import io.cairn.store.ReplicatedState;
import io.cairn.store.command.ClusterCommand;
import io.cairn.store.command.ClusterCommand.AddMember;
import io.cairn.store.command.ClusterCommand.RemoveMember;
import io.cairn.store.command.ClusterCommand.UpdateMember;
import io.cairn.store.command.Outcome;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Executes membership changes on the leader, one at a time. Blocks, with timeouts. Single-threaded unless noted. */
record LeaderMembers(
        MemberChanges raft,
        ReplicatedState store,
        Proposals proposals,
        PeerCalls calls,
        int learnersMax,
        Duration electionTimeout,
        BooleanSupplier stopping) {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderMembers.class);

    /** The timeout of one step. It leaves the rest of the 7 s request timeout for finding the leader. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(2);

    /** As in etcd: the fraction of the leader's Raft log that a learner needs for promotion. */
    private static final double IN_SYNC_FRACTION = 0.9;

    /** Peers that are silent for this many election timeouts count as down. */
    private static final int ALIVE_ELECTION_TIMEOUTS = 2;

    /**
     * @return an index at which the change is visible
     * @throws MemberChangeException if etcd would reject the change
     * @throws PeerRefusalException if nothing changed and a retry, later or on another peer, may succeed
     * @throws UnavailableException if the outcome is unknown
     */
    long execute(MemberChange change) {
        requireStableLeadership();
        Set<Long> alive = new MemberProbe(raft, calls, aliveMillis()).alive();
        // The probe may have taken long enough for an election or a join.
        requireStableLeadership();
        if (change instanceof MemberChange.Add add) {
            add(add, alive);
        } else if (change instanceof MemberChange.Remove remove) {
            remove(remove.id(), alive);
        } else if (change instanceof MemberChange.Promote promote) {
            promote(promote.id(), alive);
        } else if (change instanceof MemberChange.Replace replace) {
            replace(replace.id(), replace.by(), alive);
        } else if (change instanceof MemberChange.Update update) {
            update(update, alive);
        }
        return raft.commit();
    }

    private void requireStableLeadership() {
        if (!raft.leadsReady()) {
            throw new PeerRefusalException(Refusal.Reason.NOT_LEADER, "not the leader");
        }
        if (stopping.getAsBoolean()) {
            // A change counts on its leader's vote, so it is left to the successor.
            throw new PeerRefusalException(Refusal.Reason.NOT_LEADER, "the leader is shutting down");
        }
        if (!raft.configuration().isStable()) {
            throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, "another configuration change is in progress");
        }
    }

    /** Thread-safe. */
    List<MemberProgress> progress() {
        if (!raft.leadsReady()) {
            return List.of();
        }
        long self = raft.leader();
        return raft.configuration().current().stream()
                .map(p -> new MemberProgress(
                        p.id(),
                        p.voter(),
                        p.id() == self || raft.silentMillis(p.id()) <= aliveMillis(),
                        p.id() == self ? raft.commit() : raft.commitOf(p.id())))
                .toList();
    }

    private long aliveMillis() {
        return ALIVE_ELECTION_TIMEOUTS * electionTimeout.toMillis();
    }

    private List<Member> members() {
        return store.cluster().members();
    }

    private QuorumRules rules(Set<Long> alive) {
        return new QuorumRules(raft, members(), alive);
    }

    private void add(MemberChange.Add add, Set<Long> alive) {
        if (!add.learner()) {
            rules(alive).checkAdd();
        }
        propose(new AddMember(add.id(), add.name(), add.peerUrls(), add.learner(), learnersMax));
        LOG.info("{} {} at {} may join", add.learner() ? "learner" : "member", hex(add.id()), add.peerUrls());
    }

    private void remove(long id, Set<Long> alive) {
        Configuration now = raft.configuration();
        if (!now.includes(id)) {
            if (raft.silentMillis(id) != Long.MAX_VALUE) {
                // The leader is replicating to the peer, so the peer was admitted and joins once it has caught up.
                throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, "the member is about to join");
            }
            propose(new RemoveMember(id));
            return;
        }
        Participant leaving = participant(now, id);
        if (leaving.voter()) {
            rules(alive).checkRemove(id);
        }
        if (id == raft.leader()) {
            transferLeadership(now, alive);
        }
        drop(leaving);
    }

    private static Participant participant(Configuration configuration, long id) {
        return configuration.current().stream()
                .filter(p -> p.id() == id)
                .findFirst()
                .orElseThrow(() -> new MemberChangeException(Reason.NOT_FOUND));
    }

    /**
     * Hands over leadership first, because a leader that removed itself could not ensure that the others learn of the
     * change.
     */
    private void transferLeadership(Configuration now, Set<Long> alive) {
        Participant successor = now.current().stream()
                .filter(p -> p.voter() && p.id() != raft.leader() && alive.contains(p.id()))
                .findFirst()
                .orElseThrow(() -> new MemberChangeException(Reason.UNHEALTHY));
        LOG.info("transferring leadership to {} before leaving", hex(successor.id()));
        await(raft.transfer(successor.id(), STEP_TIMEOUT).exceptionally(failure -> {
            throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, String.valueOf(failure));
        }));
        throw new PeerRefusalException(Refusal.Reason.NOT_LEADER, "no longer the leader");
    }

    private void promote(long id, Set<Long> alive) {
        requireCaughtUp(id, alive);
        rules(alive).checkPromote();
        makeVoter(id);
    }

    /**
     * Takes two changes if a voter is replaced, in the order that never tolerates fewer failures than before: a voter
     * that is down leaves first, and a voter that responds leaves last.
     */
    private void replace(long id, long by, Set<Long> alive) {
        Configuration now = raft.configuration();
        boolean done =
                !now.includes(id) && now.includes(by) && participant(now, by).voter();
        if (done) {
            return;
        }
        Participant leaving = participant(now, id);
        requireCaughtUp(by, alive);
        if (id == raft.leader()) {
            transferLeadership(now, alive);
        }
        if (!leaving.voter()) {
            drop(leaving);
        } else if (!alive.contains(id)) {
            rules(alive).checkQuorumWithout(id);
            drop(leaving);
            finish(() -> makeVoter(by));
        } else {
            makeVoter(by);
            finish(() -> drop(leaving));
        }
    }

    /**
     * Runs the second change of a replacement. The first has taken effect, so a refusal must not be reported as having
     * had no effect.
     */
    private static void finish(Runnable secondChange) {
        try {
            secondChange.run();
        } catch (PeerRefusalException refusal) {
            LOG.warn("a replacement stopped after its first change: {}", refusal.getMessage());
            throw new UnavailableException(UnavailableException.Reason.TIMED_OUT);
        }
    }

    private void drop(Participant leaving) {
        Configuration now = raft.configuration();
        reconfigure(
                now, now.current().stream().filter(p -> p.id() != leaving.id()).toList());
        notifyRemoved(leaving);
    }

    private void makeVoter(long id) {
        Configuration now = raft.configuration();
        List<Participant> next = new ArrayList<>(now.current());
        next.replaceAll(p -> p.id() == id ? new Participant(id, p.address(), true) : p);
        reconfigure(now, next);
    }

    /**
     * Once the configuration changes, others connect to the new address, where the peer may not be listening yet. So
     * the moving peer must not be the leader or be needed for a quorum.
     */
    private void update(MemberChange.Update update, Set<Long> alive) {
        Configuration now = raft.configuration();
        String address = PeerUrls.address(update.peerUrls());
        Participant moving = now.current().stream()
                .filter(p ->
                        p.id() == update.id() && address != null && !p.address().equals(address))
                .findFirst()
                .orElse(null);
        if (moving != null && moving.voter()) {
            rules(alive).checkMove(moving.id());
            if (moving.id() == raft.leader() && !isAlone(now)) {
                transferLeadership(now, alive);
            }
        }
        propose(new UpdateMember(update.id(), update.peerUrls()));
        if (moving != null && address != null) {
            List<Participant> next = new ArrayList<>(now.current());
            next.replaceAll(p -> p.id() == moving.id() ? new Participant(p.id(), address, p.voter()) : p);
            reconfigure(now, next);
        }
    }

    private static boolean isAlone(Configuration configuration) {
        return configuration.current().stream().filter(Participant::voter).count() == 1;
    }

    private void requireCaughtUp(long id, Set<Long> alive) {
        Member row = members().stream()
                .filter(m -> m.id() == id)
                .findFirst()
                .orElseThrow(() -> new MemberChangeException(Reason.NOT_FOUND));
        Configuration now = raft.configuration();
        if (!now.includes(id)) {
            throw new MemberChangeException(row.voter() ? Reason.NOT_A_LEARNER : Reason.NOT_IN_SYNC);
        }
        Participant learner = participant(now, id);
        if (learner.voter()) {
            throw new MemberChangeException(Reason.NOT_A_LEARNER);
        }
        boolean inSync = alive.contains(id) && raft.commitOf(id) >= IN_SYNC_FRACTION * raft.commit();
        if (!inSync || row.name().isEmpty()) {
            throw new MemberChangeException(Reason.NOT_IN_SYNC);
        }
    }

    private void reconfigure(Configuration now, List<Participant> next) {
        LOG.info("changing the configuration from {} to {}", now.current(), next);
        await(raft.reconfigure(now, next));
    }

    private void propose(ClusterCommand command) {
        Outcome outcome = await(proposals.propose(command, Requester.CLUSTER));
        if (outcome instanceof Outcome.Rejected rejected) {
            throw switch (rejected.reason()) {
                case MEMBER_ID_EXISTS -> new MemberChangeException(Reason.ID_EXISTS);
                case PEER_URL_EXISTS -> new MemberChangeException(Reason.URL_EXISTS);
                case TOO_MANY_LEARNERS -> new MemberChangeException(Reason.TOO_MANY_LEARNERS);
                case MEMBER_NOT_FOUND -> new MemberChangeException(Reason.NOT_FOUND);
                // The member joined while the request was in flight; retry.
                case MEMBER_JOINED -> new PeerRefusalException(Refusal.Reason.TOO_BUSY, "the member has just joined");
                default -> new IllegalStateException("rejected: " + rejected.reason());
            };
        }
    }

    private static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get(STEP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw translate(Objects.requireNonNullElse(e.getCause(), e));
        } catch (TimeoutException e) {
            throw new UnavailableException(UnavailableException.Reason.TIMED_OUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException(UnavailableException.Reason.TIMED_OUT);
        }
    }

    private static RuntimeException translate(Throwable failure) {
        if (failure instanceof PeerRefusalException refusal) {
            return refusal;
        }
        if (failure instanceof UnavailableException unavailable && !changedNothing(unavailable)) {
            return unavailable;
        }
        if (failure instanceof RefusedException || failure instanceof UnavailableException) {
            return new PeerRefusalException(Refusal.Reason.TOO_BUSY, String.valueOf(failure.getMessage()));
        }
        LOG.info("the outcome of a membership change is unknown: {}", failure.toString());
        return new UnavailableException(UnavailableException.Reason.TIMED_OUT);
    }

    /** Whether the local proposer never sent the command. */
    private static boolean changedNothing(UnavailableException failure) {
        return switch (failure.reason()) {
            case TOO_MANY_REQUESTS, NO_SPACE, NOT_READY, NOT_SENT -> true;
            default -> false;
        };
    }

    /**
     * Tells a peer that it was removed. This is best effort: otherwise the peer finds out when it stops hearing from
     * the leader and calls the other members.
     */
    private void notifyRemoved(Participant removed) {
        PeerRequest.Builder request = PeerRequest.newBuilder().setRemoved(RemovedRequest.getDefaultInstance());
        calls.callAt(removed.address(), removed.id(), request, NOTIFY_TIMEOUT).whenComplete((response, failure) -> {
            if (failure != null) {
                LOG.info("could not notify {} that it was removed: {}", hex(removed.id()), failure.toString());
            }
        });
    }

    private static String hex(long id) {
        return Long.toHexString(id);
    }
}
