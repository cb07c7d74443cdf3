package io.cairn.consensus.membership;

import io.cairn.consensus.raft.MemberChanges;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader hand over if a majority responds to it but cannot call it, as when it has moved to another address or
 * is behind a firewall. Raft needs only the connections that the leader opens, so it would keep that leader, while the
 * followers could forward neither reads nor writes.
 */
public final class ReachabilityWatchdog {
    private static final Logger LOG = LoggerFactory.getLogger(ReachabilityWatchdog.class);

    /** Enough that a lost call, a reconnection or a follower's start does not move leadership. */
    static final int MISSED_CALLS_MAX = 4;

    /**
     * The limit of the backoff, in missed calls. If the followers cannot call each other either, every attempt fails
     * and pauses writes for about one interval between calls.
     */
    private static final int BACKOFF_CALLS_MAX = 64;

    private final MemberChanges raft;
    private final Duration electionTimeout;
    private final Runnable handOver;

    /** For each follower, the consecutive polls at which it responded to this leader without having called it. */
    private final Map<Long, Integer> missedCalls = new ConcurrentHashMap<>();

    /** For each member that has not called since the last attempt, the calls that it may miss before the next. */
    private final Map<Long, Integer> backoff = new ConcurrentHashMap<>();

    /**
     * @param electionTimeout followers that are silent for this long count as down
     * @param handOver transfers leadership; must not block
     */
    public ReachabilityWatchdog(MemberChanges raft, Duration electionTimeout, Runnable handOver) {
        this.raft = raft;
        this.electionTimeout = electionTimeout;
        this.handOver = handOver;
    }

    /** Records a call that every member makes at a regular interval. Thread-safe. */
    public void calledBy(long member) {
        missedCalls.remove(member);
        backoff.remove(member);
    }

    /** Call once in each such interval, from one thread at a time. */
    public void poll() {
        List<Long> voters = raft.configuration().current().stream()
                .filter(Participant::voter)
                .map(Participant::id)
                .toList();
        List<Long> followers = voters.stream().filter(this::follows).toList();
        missedCalls.keySet().retainAll(followers);
        backoff.keySet().retainAll(voters);
        followers.forEach(id -> missedCalls.merge(id, 1, Integer::sum));
        long cutOff = followers.stream()
                .filter(id -> missedCalls.getOrDefault(id, 0) > tolerated(id))
                .count();
        // A successor may not reach this peer either, so fewer than a majority might not be able to elect one.
        if (2 * cutOff > voters.size()) {
            LOG.warn("transferring leadership: a majority responds to this peer, but does not reach its peer port");
            missedCalls.clear();
            followers.forEach(id -> backoff.put(id, Math.min(2 * tolerated(id), BACKOFF_CALLS_MAX)));
            handOver.run();
        }
    }

    private int tolerated(long member) {
        return backoff.getOrDefault(member, MISSED_CALLS_MAX);
    }

    private boolean follows(long member) {
        return raft.leadsReady() && member != raft.leader() && raft.silentMillis(member) < electionTimeout.toMillis();
    }
}
