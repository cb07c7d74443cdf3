package io.cairn.log.bootstrap;

import io.cairn.log.StartRefusedException;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.peer.PeerCalls.PeerRefusal;
import io.cairn.log.proto.InitialMember;
import io.cairn.log.proto.JoinRequest;
import io.cairn.log.proto.JoinRequest.Step;
import io.cairn.log.proto.JoinResponse;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.Refusal;
import io.cairn.log.ratis.RatisServer;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.CrashPoint;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The joiner's side of a join, whether invited or replacing a lost identity. The peer is added as a listener, catches
 * up and becomes a voter (replacing the lost identity in one joint change). Every step is idempotent; a restart begins
 * again at the first.
 */
public final class Joining {
    private static final Logger LOG = LoggerFactory.getLogger(Joining.class);

    /** A step waits for a configuration to be committed, and for a snapshot to be fetched before that. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(120);

    private static final Duration RETRY_AFTER = Duration.ofMillis(500);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    /** Rejections that are not retryable. */
    private static final Set<Refusal.Reason> FINAL = Set.of(Refusal.Reason.TAKEN, Refusal.Reason.NOT_FOUND);

    private final DataDirectory directory;
    private final RatisServer server;
    private final PeerCalls calls;
    private final JoinProgress catchUp;
    private final Store store;

    public Joining(DataDirectory directory, RatisServer server, PeerCalls calls, JoinProgress catchUp, Store store) {
        this.directory = directory;
        this.server = server;
        this.calls = calls;
        this.catchUp = catchUp;
        this.store = store;
    }

    /** Accepts Raft calls only once it is certain that no other directory uses this id. */
    void complete(InitialMember me) throws IOException, StartRefusedException, InterruptedException {
        boolean claims =
                directory.identity().claim() != 0 && directory.identity().phase() != Identity.Phase.LISTED;
        if (claims) {
            untilDone(me, Step.CLAIM);
        }
        server.acceptRaftCalls();
        listen(me);
        if (claims) {
            // A claim is a command, and once this peer votes there may be no quorum without it.
            while (!isListed(me.getId())) {
                TimeUnit.NANOSECONDS.sleep(RETRY_AFTER.toNanos());
                listen(me);
            }
            directory.listed();
        }
        JoinResponse voting = untilDone(me, Step.VOTE);
        CrashPoint.JOINED.reached();
        directory.started();
        LOG.info("{} caught up and {}", me.getName(), voting.getLearner() ? "stays a learner" : "has its vote");
    }

    private void listen(InitialMember me) throws IOException, StartRefusedException, InterruptedException {
        JoinResponse listening = untilDone(me, Step.LISTEN);
        LOG.info("added as a listener; catching up to {}", listening.getCommit());
        catchUp.await(listening.getCommit());
    }

    /** Whether the committed state lists this peer with this directory's claim, which rules out later claims. */
    private boolean isListed(long id) {
        long claim = directory.identity().claim();
        try (View view = store.view()) {
            return view.configuration().includes(id)
                    && view.invitations().stream().anyMatch(i -> i.id() == id && i.claim() == claim);
        }
    }

    private JoinResponse untilDone(InitialMember me, Step step) throws StartRefusedException, InterruptedException {
        JoinRequest join = JoinRequest.newBuilder()
                .setMe(me)
                .setStep(step)
                .setClaim(directory.identity().claim())
                .build();
        long nextSay = System.nanoTime();
        while (true) {
            String obstacle = "no member is known";
            for (long member : candidates(me)) {
                try {
                    return calls.call(member, PeerRequest.newBuilder().setJoin(join), STEP_TIMEOUT)
                            .get(STEP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                            .getJoin();
                } catch (ExecutionException e) {
                    obstacle = e.getCause().getMessage();
                    refuseFinal(e.getCause());
                } catch (TimeoutException e) {
                    obstacle = "no answer within " + STEP_TIMEOUT;
                }
            }
            if (System.nanoTime() - nextSay >= 0) {
                LOG.info("not done yet, {}: {}", step, obstacle);
                nextSay = System.nanoTime() + LOG_INTERVAL.toNanos();
            }
            TimeUnit.NANOSECONDS.sleep(RETRY_AFTER.toNanos());
        }
    }

    /** All candidates have addresses, so these rejections are real responses, which only a leader sends. */
    private static void refuseFinal(Throwable cause) throws StartRefusedException {
        if (cause instanceof PeerRefusal refusal && FINAL.contains(refusal.reason())) {
            throw new StartRefusedException("cannot join: " + refusal.getMessage());
        }
    }

    /** The leader first, if known. */
    private List<Long> candidates(InitialMember me) {
        List<Long> ids = new ArrayList<>();
        Configuration known = server.log().configuration();
        if (known.includes(server.log().leader())) {
            ids.add(server.log().leader());
        }
        for (Participant p : known.current()) {
            if (p.voter() && p.id() != me.getId() && !ids.contains(p.id())) {
                ids.add(p.id());
            }
        }
        return ids;
    }
}
