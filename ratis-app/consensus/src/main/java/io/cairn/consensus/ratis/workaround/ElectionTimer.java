package io.cairn.consensus.ratis.workaround;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.Role;
import java.time.Duration;
import java.util.Random;
import java.util.function.LongSupplier;

/**
 * Decides when this peer campaigns, and how long it waits for votes. Ratis 3.3.1 takes up to four election timeouts to
 * notice a dead leader. It also gives every election the same time limit, so no election succeeds if syncing a vote
 * takes longer than that limit. Ratis' own timeouts are therefore set longer than all of this timer's waits (see
 * {@link #ratisTimeout}).
 *
 * <p>The waits double with each term that ends without a leader. Counting terms makes the backoff the same on all
 * peers, and keeps it from growing during a partition, since a failed pre-vote begins no term. Thread-safe.
 */
public final class ElectionTimer {
    private static final int POLLS_PER_TIMEOUT = 20;

    /**
     * The number of polls per election timeout while there is a leader. This is still often enough for {@link #poll} to
     * detect a pause of this process, which it assumes after half a timeout without a poll.
     */
    private static final int POLLS_PER_TIMEOUT_WITH_LEADER = 4;

    /**
     * The maximum number of times that the waits double. The longest election then lasts 16 election timeouts, in which
     * a voter has to sync three times.
     */
    private static final int DOUBLINGS_MAX = 4;

    /** How many election timeouts a peer stays reluctant after it has resigned. That covers the terms of several more unfit leaders. */
    private static final int RELUCTANT_TIMEOUTS = 30;

    private static final long NO_TERM = -1;

    private final long timeoutNanos;
    private final LongSupplier term;
    private final Clock clock;
    private final Random random;

    private long deadlineNanos;
    private long polledNanos;
    private boolean leading;

    /** Until when this peer lets the others campaign first after a leader has fallen silent. */
    private long reluctantUntilNanos;

    /** The term in which this peer was a candidate at the last poll, or {@link #NO_TERM}, and since when. */
    private long candidateTerm = NO_TERM;

    private long candidateNanos;

    /** The last term in which this peer knew a leader, or the term in which it started. */
    private long leaderTerm = NO_TERM;

    /** Whether this peer has heard from a leader that is not known to have exited, and when. */
    private boolean heard;

    private long heardNanos;

    /** Whether this peer has neither known a leader nor supported a candidate since its process started. */
    private boolean starting;

    /** @param term the current term; does not block */
    public ElectionTimer(Duration electionTimeout, LongSupplier term, Clock clock, Random random) {
        this.random = random;
        this.timeoutNanos = electionTimeout.toNanos();
        this.term = term;
        this.clock = clock;
        this.reluctantUntilNanos = clock.nanoTime();
    }

    /**
     * Returns the value for Ratis' election timeouts, which is twice the longest election. Ratis' timer then fires only
     * if this peer could not begin a campaign for that long, and even then not during an append.
     */
    public static Duration ratisTimeout(Duration electionTimeout) {
        return electionTimeout.multipliedBy(2 << DOUBLINGS_MAX);
    }

    /**
     * Returns how long to wait until the next {@link #poll}. The wait is longer while this peer leads, or follows a
     * leader and is far from a campaign. Poll immediately after {@link #leaderDied}.
     */
    public synchronized Duration pollInterval() {
        long relaxedNanos = timeoutNanos / POLLS_PER_TIMEOUT_WITH_LEADER;
        long leftNanos = deadlineNanos - clock.nanoTime();
        boolean relaxed = (heard || leading) && leftNanos > relaxedNanos;
        long intervalNanos = relaxed ? relaxedNanos : timeoutNanos / POLLS_PER_TIMEOUT;
        // Rounding the random deadline up to the next poll would make followers campaign at the same instant.
        return Duration.ofNanos(leftNanos > 0 ? Math.min(leftNanos, intervalNanos) : intervalNanos);
    }

    /**
     * Starts the timer. Call when the Raft log has been opened. After process startup, this peer waits only as long as
     * a leader takes to contact it, and then starts a pre-vote. The other peers reject the pre-vote if they have a
     * leader, so an early campaign does no harm.
     */
    public synchronized void start() {
        polledNanos = clock.nanoTime();
        if (leaderTerm == NO_TERM) {
            leaderTerm = term.getAsLong();
            starting = true;
            deadlineNanos = polledNanos + random(timeoutNanos / 10, timeoutNanos / 5);
        } else {
            restart();
        }
    }

    /** Records a request from the leader of a term. A request from a deposed leader is ignored. */
    synchronized void leaderHeard(long requestTerm) {
        if (requestTerm >= term.getAsLong()) {
            leaderTerm = requestTerm;
            starting = false;
            heard = true;
            heardNanos = clock.nanoTime();
            deadlineNanos = heardNanos + (heardNanos - reluctantUntilNanos < 0 ? 2 : 1) * randomWait();
        }
    }

    /**
     * Records that this peer is stepping down because it is unfit to lead. It then also waits longer after the next leaders.
     * Otherwise two unfit peers could succeed each other again and again.
     */
    public synchronized void resigned() {
        reluctantUntilNanos = clock.nanoTime() + RELUCTANT_TIMEOUTS * timeoutNanos;
    }

    /** Returns whether the leader of the current term has sent a request within the election timeout. */
    public synchronized boolean hearsLeader() {
        return heard && leaderTerm >= term.getAsLong() && clock.nanoTime() - heardNanos < timeoutNanos;
    }

    /**
     * Records that the leader's process has exited. This peer then grants pre-votes immediately, and campaigns after
     * 1/20 to 1/4 of a timeout. Campaigning before the other peers have noticed the exit would fail, and cost more
     * time.
     */
    public synchronized void leaderDied() {
        heard = false;
        deadlineNanos = clock.nanoTime() + random(timeoutNanos / POLLS_PER_TIMEOUT, timeoutNanos / 4);
    }

    /**
     * Starts the wait again because this peer has granted a vote or a pre-vote, which gives the candidate time for its
     * election.
     */
    synchronized void granted() {
        starting = false;
        restart();
    }

    /**
     * Records that this peer has rejected a pre-vote. If this peer is still starting, the rejection means that it has
     * the more recent Raft log. In addition, this peer's last campaign may have failed only because the sender was
     * still down. This peer therefore campaigns immediately, unless an election has begun since its startup.
     */
    synchronized void refused() {
        if (starting && leaderTerm == term.getAsLong()) {
            deadlineNanos = clock.nanoTime();
        }
    }

    private void restart() {
        deadlineNanos = clock.nanoTime() + randomWait();
    }

    /**
     * Returns a random wait, which is between 1.25 and 1.75 timeouts without backoff. The wait exceeds one timeout
     * because a follower rejects a pre-vote for one timeout after its last heartbeat, and heartbeats reach different
     * followers up to half a timeout apart.
     */
    private long randomWait() {
        return timeoutNanos * 5 / 4 + random(0, timeoutNanos / 2 << doublings());
    }

    private int doublings() {
        return (int) Math.max(0, Math.min(DOUBLINGS_MAX, term.getAsLong() - leaderTerm));
    }

    private long random(long from, long to) {
        return random.nextLong(from, to);
    }

    /** Returns how long a candidate waits for votes or pre-votes in the current term: 2 to 16 election timeouts. */
    synchronized Duration voteTimeout() {
        return Duration.ofNanos(timeoutNanos << Math.max(1, doublings()));
    }

    /** Returns whether it is time to campaign, which for a candidate means to campaign again. */
    synchronized boolean poll(Role role) {
        long now = clock.nanoTime();
        // After a pause of this process, the leader's requests may still be unread, so restart the timer instead of
        // campaigning.
        boolean paused = heard && now - polledNanos > timeoutNanos / 2;
        polledNanos = now;
        leading = role == Role.LEADER;
        boolean overdue = isCampaignOverdue(role, now);
        if (leading) {
            // Double the wait, so that the other peers campaign first if this leader steps down. Whatever made it step
            // down may still apply.
            leaderTerm = term.getAsLong();
            starting = false;
            heard = false;
            deadlineNanos = now + 2 * randomWait();
        } else if (overdue) {
            deadlineNanos = now;
        } else if (role != Role.FOLLOWER || paused) {
            restart();
        }
        return now - deadlineNanos >= 0;
    }

    /**
     * Returns whether this peer has been a candidate in one term for twice as long as it waits for votes. Ratis' election
     * thread ends at its first error, such as a failed write of the term, and leaves the peer a candidate.
     */
    private boolean isCampaignOverdue(Role role, long nowNanos) {
        long current = role == Role.CANDIDATE ? term.getAsLong() : NO_TERM;
        if (current != candidateTerm) {
            candidateTerm = current;
            candidateNanos = nowNanos;
        }
        return current != NO_TERM
                && nowNanos - candidateNanos >= 2 * voteTimeout().toNanos();
    }

    /** Restarts the timer if it is still expired, and returns whether it was. */
    synchronized boolean restartIfExpired() {
        boolean expired = clock.nanoTime() - deadlineNanos >= 0;
        if (expired) {
            heard = false;
            candidateTerm = NO_TERM;
            restart();
        }
        return expired;
    }
}
