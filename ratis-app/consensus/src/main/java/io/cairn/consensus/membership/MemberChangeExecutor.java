package io.cairn.consensus.membership;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberChangeException.Reason;
import io.cairn.consensus.MemberControl.MemberProgress;
import io.cairn.consensus.MemberControl.Plan;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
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
import io.cairn.store.command.ClusterCommand.UpdateMember;
import io.cairn.store.command.Outcome;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the plans of {@link ChangePlanner} on the leader, one at a time. Blocks, with timeouts. Single-threaded unless
 * noted.
 */
record MemberChangeExecutor(
        MemberChanges raft,
        ReplicatedState store,
        Proposals proposals,
        PeerCalls calls,
        int learnersMax,
        Duration electionTimeout,
        BooleanSupplier stopping,
        Clock clock) {
    private static final Logger LOG = LoggerFactory.getLogger(MemberChangeExecutor.class);

    /** The timeout of one step. It leaves the rest of the 7 s request timeout for finding the leader. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** A peer counts as down once it has been silent for this many times the maximum election timeout. */
    private static final int ALIVE_ELECTION_TIMEOUTS = 2;

    /**
     * Plans a change and executes its steps.
     *
     * @return an index at which the change is visible
     * @throws MemberChangeException if etcd would reject the change
     * @throws PeerRefusalException if nothing changed and a retry, later or on another peer, may succeed
     * @throws UnavailableException if the outcome is unknown
     */
    long execute(MemberChange change) {
        ChangePlanner planner = planner(change);
        MemberChangeException refusal = planner.plan(change).refusal();
        if (refusal != null) {
            throw refusal;
        }
        boolean reconfigured = false;
        for (ChangeStep step : planner.steps()) {
            try {
                execute(step);
            } catch (PeerRefusalException stopped) {
                throw reconfigured ? halfDone(stopped) : stopped;
            }
            reconfigured |= step instanceof ChangeStep.Promote || step instanceof ChangeStep.Remove;
        }
        return raft.commit();
    }

    /**
     * Returns the error for a replacement whose second change was rejected. The first change has taken effect, so the
     * error must not claim that nothing has changed.
     */
    private static UnavailableException halfDone(PeerRefusalException refusal) {
        LOG.warn("a replacement stopped after its first change: {}", refusal.getMessage());
        return new UnavailableException(UnavailableException.Reason.TIMED_OUT);
    }

    /**
     * Runs the checks of {@link #execute(MemberChange)}, including those of the state machine, and changes nothing.
     *
     * @throws MemberChangeException if the change names an unknown member
     * @throws PeerRefusalException if a retry, later or on another peer, may succeed
     */
    Plan dryRun(MemberChange change) {
        ChangePlanner planner = planner(change);
        Plan plan = planner.plan(change);
        for (ChangeStep step : planner.steps()) {
            if (plan.refusal() == null && step instanceof ChangeStep.Propose propose) {
                Outcome.Reason rejection = store.cluster().rejection(propose.command());
                if (rejection != null) {
                    return new Plan(plan.steps(), plan.quorums(), refusal(propose.command(), rejection));
                }
            }
        }
        return plan;
    }

    private ChangePlanner planner(MemberChange change) {
        requireStableLeadership();
        Map<Long, String> unavailable = probe(requiredMembers(change));
        // The probe may have taken long enough for an election or a join.
        requireStableLeadership();
        return new ChangePlanner(raft, table(), unavailable, learnersMax);
    }

    /**
     * Returns the members that a change depends on, which are the voters and the learner that it promotes. No other
     * learner can delay a change.
     */
    private List<Long> requiredMembers(MemberChange change) {
        Configuration now = raft.configuration();
        List<Long> ids = new ArrayList<>(VoterSet.idsOf(now));
        if (change instanceof MemberChange.Promote promote) {
            ids.add(promote.id());
        } else if (change instanceof MemberChange.Replace replace) {
            ids.add(replace.by());
        }
        return ids.stream().filter(now::includes).distinct().toList();
    }

    /** Returns the members that are not in sync, each mapped to a sentence with its name and the cause. */
    private Map<Long, String> probe(List<Long> ids) {
        MemberProbe probe = new MemberProbe(raft, calls);
        long deadline = clock.nanoTime() + MemberProbe.CATCH_UP_TIMEOUT.toNanos();
        while (raft.leadsReady() && ids.stream().anyMatch(probe::isCatchingUp) && clock.nanoTime() - deadline < 0) {
            pause();
        }
        Map<Long, CompletableFuture<Optional<String>>> checks =
                ids.stream().collect(Collectors.toMap(id -> id, probe::check));
        Map<Long, String> unavailable = new HashMap<>();
        checks.forEach((id, check) ->
                check.join().ifPresent(cause -> unavailable.put(id, table().label(id) + " " + cause)));
        return unavailable;
    }

    private void pause() {
        try {
            clock.sleep(POLL_INTERVAL);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PeerRefusalException(Refusal.Reason.NOT_LEADER, "the leader is shutting down");
        }
    }

    private void requireStableLeadership() {
        if (!raft.leadsReady()) {
            throw new PeerRefusalException(Refusal.Reason.NOT_LEADER, "not the leader");
        }
        if (stopping.getAsBoolean()) {
            // A change depends on its leader's vote, so a leader that is stopping leaves the change to its successor.
            throw new PeerRefusalException(Refusal.Reason.NOT_LEADER, "the leader is shutting down");
        }
        if (!raft.configuration().isStable()) {
            throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, "another configuration change is in progress");
        }
    }

    /** Returns the progress of all participants; empty unless this peer is the leader. Thread-safe. */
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

    MemberTable table() {
        return new MemberTable(store.cluster());
    }

    private void execute(ChangeStep step) {
        if (step instanceof ChangeStep.Propose propose) {
            propose(propose.command());
        } else if (step instanceof ChangeStep.TransferLeadership transfer) {
            transferLeadership(transfer.successor());
        } else if (step instanceof ChangeStep.Promote promote) {
            reconfigure(promote.id(), p -> Stream.of(new Participant(p.id(), p.address(), true)));
        } else if (step instanceof ChangeStep.Move move) {
            reconfigure(move.id(), p -> Stream.of(new Participant(p.id(), move.address(), p.voter())));
        } else if (step instanceof ChangeStep.Remove remove) {
            reconfigure(remove.leaving().id(), p -> Stream.empty());
            notifyRemoved(remove.leaving());
        }
    }

    private void transferLeadership(long successor) {
        LOG.info("transferring leadership to {} before leaving", hex(successor));
        await(raft.transfer(successor, STEP_TIMEOUT).exceptionally(failure -> {
            throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, String.valueOf(failure));
        }));
        throw new PeerRefusalException(Refusal.Reason.NOT_LEADER, "no longer the leader");
    }

    /**
     * Changes one participant. Reads the configuration again, because a learner may have joined since the change was
     * planned.
     */
    private void reconfigure(long id, Function<Participant, Stream<Participant>> change) {
        Configuration now = raft.configuration();
        List<Participant> next = now.current().stream()
                .flatMap(p -> p.id() == id ? change.apply(p) : Stream.of(p))
                .toList();
        LOG.info("changing the configuration from {} to {}", now.current(), next);
        await(raft.reconfigure(now, next));
    }

    void propose(ClusterCommand command) {
        Outcome outcome = await(proposals.propose(command, Requester.CLUSTER));
        if (outcome instanceof Outcome.Rejected rejected) {
            throw refusal(command, rejected.reason());
        }
        if (command instanceof AddMember add) {
            LOG.info("{} {} at {} may join", add.learner() ? "learner" : "member", hex(add.id()), add.peerUrls());
        }
    }

    private MemberChangeException refusal(ClusterCommand command, Outcome.Reason rejection) {
        return switch (rejection) {
            case MEMBER_ID_EXISTS -> new MemberChangeException(Reason.ID_EXISTS);
            case PEER_URL_EXISTS ->
                new MemberChangeException(
                        Reason.URL_EXISTS, "the peer URL belongs to " + labels(member -> sharesUrl(member, command)));
            case TOO_MANY_LEARNERS ->
                new MemberChangeException(
                        Reason.TOO_MANY_LEARNERS,
                        "--max-learners is " + learnersMax + " on the leader; raise it, or first promote or remove a"
                                + " learner: " + labels(member -> !member.voter()));
            case MEMBER_NOT_FOUND -> new MemberChangeException(Reason.NOT_FOUND);
            // The member joined while the request was in flight; retry.
            case MEMBER_JOINED -> throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, "the member has just joined");
            case TAKEOVER_CONFLICT ->
                throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, "the member is now under maintenance");
            default -> throw new IllegalStateException("rejected: " + rejection);
        };
    }

    private static boolean sharesUrl(Member member, ClusterCommand command) {
        if (command instanceof UpdateMember update) {
            return member.id() != update.id() && !Collections.disjoint(member.peerUrls(), update.peerUrls());
        }
        return command instanceof AddMember add && !Collections.disjoint(member.peerUrls(), add.peerUrls());
    }

    private String labels(Predicate<Member> which) {
        MemberTable table = table();
        return table.state().members().stream()
                .filter(which)
                .map(member -> table.label(member.id()))
                .collect(Collectors.joining(", "));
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

    /** Returns whether the local proposer never sent the command. */
    private static boolean changedNothing(UnavailableException failure) {
        return switch (failure.reason()) {
            case TOO_MANY_REQUESTS, NO_SPACE, NOT_READY, NOT_SENT -> true;
            default -> false;
        };
    }

    /**
     * Notifies a peer that it was removed. This is best effort. If the call fails, the peer finds out when it stops
     * hearing from the leader and calls the other members.
     */
    private void notifyRemoved(Participant removed) {
        boolean replaced = store.cluster().spareTable().vacancy() == removed.id();
        PeerRequest.Builder request =
                PeerRequest.newBuilder().setRemoved(RemovedRequest.newBuilder().setReplaced(replaced));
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
