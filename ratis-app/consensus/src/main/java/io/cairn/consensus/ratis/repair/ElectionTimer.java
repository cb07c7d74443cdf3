package io.cairn.consensus.ratis.repair;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.FollowerInfoProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election when the timeout has elapsed since the last contact with the leader. Ratis 3.3.0 checks only at
 * the end of each timeout and waits another full one if there was any contact, so detecting a dead leader takes up to
 * four times the minimum timeout. If the leader's process is known to have exited, the timeout is skipped.
 */
public final class ElectionTimer {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionTimer.class);

    private static final int POLLS_PER_TIMEOUT = 20;

    private final Follower follower;
    private final long timeoutMillis;
    private final Clock clock;

    /** The randomized timeout of the current round. */
    private long waitMillis;

    private long lastPollNanos;
    private long awakeSinceNanos;

    /** The follower operations that the timer needs. */
    interface Follower {
        /** Time since the last contact with the leader; 0 if none is known, which Ratis' own timeout handles. */
        long silentMillis();

        /**
         * Backdates the last contact with the given peer to {@code millis} ago, if it is still the leader.
         *
         * @return false if the caller should retry; see {@link #leaderDied}
         */
        boolean backdateContact(RaftPeerId leader, long millis);

        void campaign();
    }

    /** @param betweenAppends runs a task on the calling thread, while no entries are entering the log */
    public ElectionTimer(Division division, Executor betweenAppends, Duration electionTimeout, Clock clock) {
        this(
                new RatisFollower(division, betweenAppends, electionTimeout, RatisInternals.get()),
                electionTimeout,
                clock);
    }

    ElectionTimer(Follower follower, Duration electionTimeout, Clock clock) {
        this.follower = follower;
        this.timeoutMillis = electionTimeout.toMillis();
        this.clock = clock;
        this.waitMillis = randomTimeout();
        this.lastPollNanos = clock.nanoTime();
        this.awakeSinceNanos = lastPollNanos;
    }

    /** Polls until the scheduler is closed. */
    public void start(Scheduler scheduler) {
        scheduler.every(Duration.ofMillis(timeoutMillis).dividedBy(POLLS_PER_TIMEOUT), this::poll);
    }

    /**
     * Between 1.25 and 1.75 timeouts. Heartbeats reach followers up to half a timeout apart, and a follower that heard
     * from the leader within the last timeout refuses to vote.
     */
    private long randomTimeout() {
        return timeoutMillis * 5 / 4 + ThreadLocalRandom.current().nextLong(timeoutMillis / 2);
    }

    /**
     * Called when the leader's process has exited. Lets this peer vote immediately and cuts its remaining wait to
     * between 1/20 and 1/4 of a timeout. Campaigning before the other peers have noticed would be rejected and cost
     * more time than that. Thread-safe.
     *
     * @return false while an append from that leader is being written, because its completion counts as contact
     */
    public synchronized boolean leaderDied(RaftPeerId leader) {
        long left = ThreadLocalRandom.current().nextLong(timeoutMillis / 20, timeoutMillis / 4);
        if (!follower.backdateContact(leader, waitMillis - left)) {
            return false;
        }
        // Even if this process was paused, there are no unread messages from the leader.
        awakeSinceNanos -= TimeUnit.MILLISECONDS.toNanos(waitMillis);
        return true;
    }

    synchronized void poll() {
        long now = clock.nanoTime();
        if (TimeUnit.NANOSECONDS.toMillis(now - lastPollNanos) > timeoutMillis / 2) {
            // This process was paused and may have unread messages from the leader.
            awakeSinceNanos = now;
        }
        lastPollNanos = now;
        long silent = Math.min(follower.silentMillis(), TimeUnit.NANOSECONDS.toMillis(now - awakeSinceNanos));
        if (silent >= waitMillis) {
            LOG.info("no heartbeat from the leader for {} ms: starting an election", silent);
            waitMillis = randomTimeout();
            follower.campaign();
        }
    }

    private record RatisFollower(Division division, Executor betweenAppends, Duration timeout, RatisInternals internals)
            implements Follower {
        @Override
        public long silentMillis() {
            if (!isFollower()) {
                return 0;
            }
            FollowerInfoProto info = division.getInfo().getRoleInfoProto().getFollowerInfo();
            // An append in progress counts as contact with the leader, however slow the disk is.
            return info.getOutstandingOp() > 0 ? 0 : info.getLeaderInfo().getLastRpcElapsedTimeMs();
        }

        @Override
        public boolean backdateContact(RaftPeerId leader, long millis) {
            Thread thread = internals.followerThread(division).orElse(null);
            if (thread == null || !leader.equals(division.getInfo().getLeaderId())) {
                return true;
            }
            if (division.getInfo().getRoleInfoProto().getFollowerInfo().getOutstandingOp() > 0) {
                return false;
            }
            internals.setLastContact(thread, Timestamp.currentTime().addTimeMs(-millis));
            return true;
        }

        /** Starts with a pre-vote, so nothing changes if the other peers still hear from the leader. */
        @Override
        public void campaign() {
            betweenAppends.execute(() -> {
                // Ratis changes roles under this monitor.
                synchronized (division) {
                    // An append may have arrived since the timer looked.
                    if (silentMillis() >= timeout.toMillis()) {
                        internals.startPreVote(division);
                    }
                }
            });
        }

        private boolean isFollower() {
            return division.getInfo().isFollower() && division.getInfo().isAlive();
        }
    }
}
