package io.cairn.consensus.bootstrap;

import io.cairn.common.concurrent.Backoff;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.ratis.RatisServer;
import io.cairn.protocol.InitialMember;
import io.cairn.protocol.JoinRequest;
import io.cairn.protocol.JoinRequest.Step;
import io.cairn.protocol.JoinResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.Refusal;
import io.cairn.store.ReplicatedState;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.CrashPoint;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The joining peer's side of a join. The peer was either invited by {@code cairn member add}, or has lost its data and
 * replaces its former identity. It becomes a learner immediately, catches up, and becomes a voter after any lost
 * identity has been removed. Every step is idempotent, and a restarted peer begins again at the first step.
 */
record Joiner(
        DataDirectory directory,
        RatisServer server,
        PeerCalls calls,
        JoinProgress catchUp,
        ReplicatedState store,
        Clock clock) {
    private static final Logger LOG = LoggerFactory.getLogger(Joiner.class);

    /**
     * The timeout of a step, which waits for at most two configuration changes. A step that takes longer is requested
     * again.
     */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration RETRY_DELAY_MAX = Duration.ofMillis(500);

    /** Rejections that are not retryable. */
    private static final Set<Refusal.Reason> PERMANENT = Set.of(Refusal.Reason.TAKEN, Refusal.Reason.NOT_FOUND);

    /** Completes the join. Accepts Raft calls only once it is certain that no other directory uses this id. */
    void complete(InitialMember self) throws IOException, StartRefusedException, InterruptedException {
        boolean claims =
                directory.identity().claim() != 0 && directory.identity().phase() != Identity.Phase.LISTED;
        if (claims) {
            retryUntilDone(self, Step.CLAIM);
        }
        server.acceptRaftCalls();
        listen(self);
        if (claims) {
            // The command with which this directory claims its invitation must be committed before this peer becomes a
            // voter. After the promotion, there may be no quorum to commit it without this peer.
            Backoff backoff = new Backoff(RETRY_DELAY_MAX);
            while (!isListed(self.getId())) {
                clock.sleep(backoff.next());
                listen(self);
            }
            directory.markListed();
        }
        JoinResponse voting = retryUntilDone(self, Step.VOTE);
        CrashPoint.JOINED.reached();
        directory.markStarted();
        LOG.info("{} caught up and {}", self.getName(), voting.getLearner() ? "remains a learner" : "is a voter");
    }

    private void listen(InitialMember self) throws IOException, StartRefusedException, InterruptedException {
        JoinResponse listening = retryUntilDone(self, Step.LISTEN);
        LOG.info("added as a learner; catching up to entry {}", listening.getCommit());
        if (listening.getFromEtcd()) {
            directory.markAsFromEtcd();
        }
        if (listening.getReplacesVoter()) {
            directory.markListed();
        }
        catchUp.await(listening.getCommit());
    }

    /**
     * Returns whether the committed state lists this peer with this directory's claim, which rules out later claims.
     */
    private boolean isListed(long id) {
        long claim = directory.identity().claim();
        ClusterState applied = store.cluster();
        return applied.configuration().includes(id)
                && applied.invitations().stream().anyMatch(i -> i.id() == id && i.claim() == claim);
    }

    private JoinResponse retryUntilDone(InitialMember self, Step step)
            throws StartRefusedException, InterruptedException {
        JoinRequest join = JoinRequest.newBuilder()
                .setMe(self)
                .setStep(step)
                .setClusterVersion(ClusterVersion.latest())
                .setClaim(directory.identity().claim())
                .setReplacesVoter(directory.identity().replacesVoter())
                .build();
        Backoff backoff = new Backoff(RETRY_DELAY_MAX);
        LogInterval logInterval = LogInterval.immediate(clock);
        while (true) {
            if (server.raft().leadsReady()) {
                // This peer was elected after it became a voter, so nothing is left to do and no other member would
                // respond.
                return JoinResponse.newBuilder()
                        .setCommit(server.raft().commit())
                        .build();
            }
            StringJoiner failures = new StringJoiner("; ").setEmptyValue("no member is the leader");
            for (Participant member : candidates(self)) {
                try {
                    return calls.callAt(
                                    member.address(),
                                    member.id(),
                                    PeerRequest.newBuilder().setJoin(join),
                                    STEP_TIMEOUT)
                            .get(STEP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                            .getJoin();
                } catch (ExecutionException e) {
                    Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
                    failIfPermanent(cause);
                    // A follower's rejection is not reported, because it would hide the leader's rejection, which
                    // explains what the step is waiting for.
                    if (!isNotLeader(cause)) {
                        failures.add(member.address() + ": " + cause.getMessage());
                    }
                } catch (TimeoutException e) {
                    failures.add(member.address() + ": no response within " + STEP_TIMEOUT.toSeconds() + " s");
                }
            }
            if (logInterval.tryAcquire()) {
                LOG.info("join step {} is pending: {}", step, failures);
            }
            clock.sleep(backoff.next());
        }
    }

    private static boolean isNotLeader(Throwable cause) {
        return cause instanceof PeerRefusalException refusal && refusal.reason() == Refusal.Reason.NOT_LEADER;
    }

    /** Fails the startup if a rejection is not retryable. Only a leader sends such rejections. */
    private static void failIfPermanent(Throwable cause) throws StartRefusedException {
        if (cause instanceof PeerRefusalException refusal && PERMANENT.contains(refusal.reason())) {
            throw new StartRefusedException("cannot join: " + refusal.getMessage());
        }
    }

    /**
     * Returns the members to call, with the leader first if it is known. Includes the members from the identity file:
     * while this peer catches up, its Raft log may name only members that have left since.
     */
    private List<Participant> candidates(InitialMember self) {
        long leader = server.raft().leader();
        return Stream.concat(
                        server.raft().configuration().current().stream(),
                        directory.identity().initialMembers().stream())
                .filter(p -> p.id() != self.getId())
                .distinct()
                .sorted(Comparator.comparing(p -> p.id() != leader))
                .toList();
    }
}
