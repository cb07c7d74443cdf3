package io.cairn.consensus.snapshot;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.snapshot.SnapshotSchedule.Turns;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.protocol.TurnRequest;
import io.cairn.protocol.TurnResponse;
import io.cairn.store.model.Configuration.Participant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Requests snapshot turns from the leader, and grants them while this peer is the leader. */
public final class TurnService implements Turns {
    /** The cluster state needed to schedule turns. Thread-safe. */
    public interface Cluster {
        boolean leads();

        /** The leader's id, or 0 if unknown. */
        long leader();

        /** The participants in the current configuration. */
        List<Participant> participants();

        /** Whether a follower of this leader responded recently. */
        boolean isResponsive(long peer);
    }

    private final long ownId;
    private final Cluster cluster;
    private final PeerCalls calls;
    private final Clock clock;
    private final TurnTable table = new TurnTable();
    private @Nullable CompletableFuture<PeerResponse> inFlight;
    private long requestedAt;
    private long waitingSince;
    private long respondedAt;
    private boolean waiting;
    private long releasedAt;

    public TurnService(long ownId, Cluster cluster, PeerCalls calls, Clock clock) {
        this.ownId = ownId;
        this.cluster = cluster;
        this.calls = calls;
        this.clock = clock;
        this.releasedAt = clock.nanoTime();
        this.requestedAt = releasedAt - TransferLimits.TURN_REQUEST_INTERVAL.toNanos();
    }

    public void register(PeerService service) {
        service.serve(CallCase.TURN, request -> CompletableFuture.completedFuture(handle(request)));
    }

    private PeerResponse.Builder handle(PeerRequest request) {
        boolean granted = false;
        if (request.getTurn().getOver()) {
            table.release(request.getSender(), clock.nanoTime());
        } else if (cluster.leads()) {
            // A learner's disk slows no write, so its turn must not keep a voter waiting.
            granted = !voters().contains(request.getSender())
                    || table.acquire(request.getSender(), voters().size(), clock.nanoTime());
        } else {
            throw new PeerRefusalException(Refusal.Reason.NOT_LEADER, "only the leader grants turns");
        }
        return PeerResponse.newBuilder().setTurn(TurnResponse.newBuilder().setGranted(granted));
    }

    private List<Long> voters() {
        return cluster.participants().stream()
                .filter(Participant::voter)
                .map(Participant::id)
                .toList();
    }

    @Override
    public boolean tryAcquire() {
        long now = clock.nanoTime();
        if (!waiting) {
            waiting = true;
            waitingSince = now;
            respondedAt = now;
        }
        return cluster.leads() ? acquireAsLeader(now) : granted(now) || isLeaderSilent(now);
    }

    private boolean acquireAsLeader(long now) {
        List<Long> others = voters().stream()
                .filter(id -> id != ownId && cluster.isResponsive(id))
                .toList();
        boolean waitForOthers = now - waitingSince < TransferLimits.LEADER_WAIT_MAX.toNanos();
        return table.acquireLast(ownId, others, voters().size(), releasedAt, waitForOthers, now);
    }

    private boolean granted(long now) {
        CompletableFuture<PeerResponse> pending = inFlight;
        if (pending == null) {
            requestTurn(now);
            return false;
        }
        if (!pending.isDone()) {
            return false;
        }
        inFlight = null;
        if (pending.isCompletedExceptionally()) {
            return false;
        }
        respondedAt = now;
        return pending.join().getTurn().getGranted();
    }

    private void requestTurn(long now) {
        long leader = cluster.leader();
        if (leader != 0 && leader != ownId && now - requestedAt >= TransferLimits.TURN_REQUEST_INTERVAL.toNanos()) {
            requestedAt = now;
            inFlight = calls.call(leader, message(false), TransferLimits.TURN_REQUEST_TIMEOUT);
        }
    }

    private boolean isLeaderSilent(long now) {
        return now - respondedAt > TransferLimits.TURN_SILENCE_MAX.toNanos();
    }

    private static PeerRequest.Builder message(boolean over) {
        return PeerRequest.newBuilder().setTurn(TurnRequest.newBuilder().setOver(over));
    }

    @Override
    public void release() {
        waiting = false;
        inFlight = null;
        releasedAt = clock.nanoTime();
        table.release(ownId, releasedAt);
        long leader = cluster.leader();
        if (leader != 0 && leader != ownId) {
            // If this message is lost, the turn expires on the leader.
            calls.call(leader, message(true), TransferLimits.TURN_REQUEST_TIMEOUT);
        }
    }

    /**
     * The leader's schedule of snapshot turns: a majority never has turns at the same time, and the leader goes last,
     * because a snapshot slows a peer's disk and the others have to compensate. Times are from {@link Clock#nanoTime}.
     */
    static final class TurnTable {
        private final Map<Long, Long> grantedAt = new HashMap<>();
        private final Map<Long, Long> endedAt = new HashMap<>();

        /**
         * @param voters the number of voters; concurrent turns are limited to less than a majority, but at least one
         * @return whether the peer now has a turn, new or existing
         */
        synchronized boolean acquire(long peer, int voters, long nanos) {
            expire(nanos);
            if (!grantedAt.containsKey(peer) && grantedAt.size() >= Math.max(1, voters / 2)) {
                return false;
            }
            grantedAt.put(peer, nanos);
            return true;
        }

        /**
         * Like {@link #acquire}, for the leader itself.
         *
         * @param others the other voters that respond
         * @param lastNanos when the leader's last turn ended
         * @param waitForOthers whether to keep waiting for followers that have had no turn since {@code lastNanos}
         */
        synchronized boolean acquireLast(
                long self, Collection<Long> others, int voters, long lastNanos, boolean waitForOthers, long nanos) {
            expire(nanos);
            if (waitForOthers) {
                for (long other : others) {
                    Long over = endedAt.get(other);
                    if (grantedAt.containsKey(other) || over == null || over - lastNanos < 0) {
                        return false;
                    }
                }
            }
            return acquire(self, voters, nanos);
        }

        synchronized void release(long peer, long nanos) {
            grantedAt.remove(peer);
            endedAt.put(peer, nanos);
            // Keep entries of removed members from accumulating without bound.
            if (endedAt.size() > TransferLimits.TURN_HISTORY_MAX) {
                endedAt.clear();
            }
        }

        /** A peer that died during its turn must not block the others forever. */
        private void expire(long nanos) {
            grantedAt.values().removeIf(at -> nanos - at > TransferLimits.TURN_MAX.toNanos());
        }
    }
}
