package io.cairn.log.snapshot;

import io.cairn.common.concurrent.Clock;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.peer.PeerCalls.PeerRefusal;
import io.cairn.log.peer.PeerService;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.PeerRequest.CallCase;
import io.cairn.log.proto.PeerResponse;
import io.cairn.log.proto.Refusal;
import io.cairn.log.proto.TurnRequest;
import io.cairn.log.proto.TurnResponse;
import io.cairn.log.snapshot.SnapshotSchedule.Turns;
import io.cairn.statemachine.Configuration.Participant;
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

        /** Whether a follower of this leader answered lately. */
        boolean isResponsive(long peer);
    }

    private final long ownId;
    private final Cluster cluster;
    private final PeerCalls calls;
    private final Clock clock;
    private final TurnTable table = new TurnTable();
    private @Nullable CompletableFuture<PeerResponse> asking;
    private long asked;
    private long waitingSince;
    private long heardAt;
    private boolean waiting;
    private long lastOver;

    public TurnService(long ownId, Cluster cluster, PeerCalls calls, Clock clock) {
        this.ownId = ownId;
        this.cluster = cluster;
        this.calls = calls;
        this.clock = clock;
        this.lastOver = clock.nanoTime();
        this.asked = lastOver - TransferLimits.TURN_ASK_INTERVAL.toNanos();
    }

    public void register(PeerService service) {
        service.serve(CallCase.TURN, request -> CompletableFuture.completedFuture(answer(request)));
    }

    private PeerResponse.Builder answer(PeerRequest request) {
        boolean granted = false;
        if (request.getTurn().getOver()) {
            table.over(request.getSender(), clock.nanoTime());
        } else if (cluster.leads()) {
            granted = table.ask(request.getSender(), voters(), clock.nanoTime());
        } else {
            throw new PeerRefusal(Refusal.Reason.NOT_LEADER, "turns are the leader's to give");
        }
        return PeerResponse.newBuilder().setTurn(TurnResponse.newBuilder().setGranted(granted));
    }

    private int voters() {
        return (int) cluster.participants().stream().filter(Participant::voter).count();
    }

    @Override
    public boolean tryAcquire() {
        long now = clock.nanoTime();
        if (!waiting) {
            waiting = true;
            waitingSince = now;
            heardAt = now;
        }
        return cluster.leads() ? leaderMayGo(now) : granted(now) || silent(now);
    }

    private boolean leaderMayGo(long now) {
        List<Long> others = cluster.participants().stream()
                .map(Participant::id)
                .filter(id -> id != ownId && cluster.isResponsive(id))
                .toList();
        boolean timeout = now - waitingSince < TransferLimits.LEADER_WAITS_MAX.toNanos();
        return table.askLast(ownId, others, voters(), lastOver, timeout, now);
    }

    private boolean granted(long now) {
        CompletableFuture<PeerResponse> pending = asking;
        if (pending == null) {
            ask(now);
            return false;
        }
        if (!pending.isDone()) {
            return false;
        }
        asking = null;
        if (pending.isCompletedExceptionally()) {
            return false;
        }
        heardAt = now;
        return pending.join().getTurn().getGranted();
    }

    private void ask(long now) {
        long leader = cluster.leader();
        if (leader != 0 && leader != ownId && now - asked >= TransferLimits.TURN_ASK_INTERVAL.toNanos()) {
            asked = now;
            asking = calls.call(leader, request(false), TransferLimits.TURN_ASK_TIMEOUT);
        }
    }

    private boolean silent(long now) {
        return now - heardAt > TransferLimits.TURN_SILENCE_MAX.toNanos();
    }

    private static PeerRequest.Builder request(boolean over) {
        return PeerRequest.newBuilder().setTurn(TurnRequest.newBuilder().setOver(over));
    }

    @Override
    public void release() {
        waiting = false;
        asking = null;
        lastOver = clock.nanoTime();
        table.over(ownId, lastOver);
        long leader = cluster.leader();
        if (leader != 0 && leader != ownId) {
            // If this message is lost, the turn expires on the leader.
            calls.call(leader, request(true), TransferLimits.TURN_ASK_TIMEOUT);
        }
    }

    /**
     * The leader's schedule of snapshot turns: never a majority at once, and the leader last, because a snapshot
     * slows a peer's disk and the others have to compensate. Times are from {@link Clock#nanoTime}.
     */
    static final class TurnTable {
        private final Map<Long, Long> grantedAt = new HashMap<>();
        private final Map<Long, Long> overAt = new HashMap<>();

        /**
         * @param voters the number of voters; concurrent turns are limited to less than a majority, but at least one
         * @return whether the peer now has a turn, new or existing
         */
        synchronized boolean ask(long peer, int voters, long nanos) {
            forgetDead(nanos);
            if (!grantedAt.containsKey(peer) && grantedAt.size() >= Math.max(1, voters / 2)) {
                return false;
            }
            grantedAt.put(peer, nanos);
            return true;
        }

        /**
         * Like {@link #ask}, for the leader itself.
         *
         * @param others the responsive followers
         * @param lastNanos when the leader's last turn ended
         * @param timeout whether to keep waiting for followers that have had no turn since
         */
        synchronized boolean askLast(
                long self, Collection<Long> others, int voters, long lastNanos, boolean timeout, long nanos) {
            forgetDead(nanos);
            if (timeout) {
                for (long other : others) {
                    Long over = overAt.get(other);
                    if (grantedAt.containsKey(other) || over == null || over - lastNanos < 0) {
                        return false;
                    }
                }
            }
            return ask(self, voters, nanos);
        }

        synchronized void over(long peer, long nanos) {
            grantedAt.remove(peer);
            overAt.put(peer, nanos);
            // Keep entries of removed members from accumulating without bound.
            if (overAt.size() > TransferLimits.TURNS_REMEMBERED) {
                overAt.clear();
            }
        }

        /** A peer that died during its turn must not block the others forever. */
        private void forgetDead(long nanos) {
            grantedAt.values().removeIf(at -> nanos - at > TransferLimits.TURN_MAX.toNanos());
        }
    }
}
