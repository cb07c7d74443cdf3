package io.cairn.log.ratis.repair;

import io.cairn.common.concurrent.DaemonThreads;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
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
public final class ElectionTimer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ElectionTimer.class);

    private static final int POLLS_PER_TIMEOUT = 20;

    private final Follower follower;
    private final long timeoutMillis;
    private final LongSupplier millis;
    private final ScheduledExecutorService thread;

    private long patienceMillis;

    private long lastPoll;
    private long awakeSince;

    /** The follower operations that the timer needs. */
    interface Follower {
        /** Time since the last contact with the leader; 0 if none is known, which Ratis' own timeout handles. */
        long silentMillis();

        /**
         * Backdates the last contact with the given peer to {@code millis} ago, if it is still the leader.
         *
         * @return false if the caller should retry; see {@link #leaderDied}
         */
        boolean silence(RaftPeerId leader, long millis);

        void standForElection();
    }

    public ElectionTimer(Division division, Duration electionTimeout) {
        this(new RatisFollower(division), electionTimeout, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        long period = timeoutMillis / POLLS_PER_TIMEOUT;
        thread.scheduleWithFixedDelay(this::tryPoll, period, period, TimeUnit.MILLISECONDS);
    }

    /** Ratis may be closing; an exception would end the timer. */
    private void tryPoll() {
        try {
            poll();
        } catch (RuntimeException e) {
            LOG.debug("no look: {}", e.toString());
        }
    }

    /** Creates a timer that schedules no checks of its own. */
    ElectionTimer(Follower follower, Duration electionTimeout, LongSupplier millis) {
        this.follower = follower;
        this.timeoutMillis = electionTimeout.toMillis();
        this.millis = millis;
        this.patienceMillis = timeout();
        this.lastPoll = millis.getAsLong();
        this.awakeSince = lastPoll;
        this.thread = DaemonThreads.scheduler("election-timer");
    }

    /**
     * Between 1.25 and 1.75 timeouts. Heartbeats reach followers up to half a timeout apart, and a follower that heard
     * from the leader within the last timeout refuses to vote.
     */
    private long timeout() {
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
        if (!follower.silence(leader, patienceMillis - left)) {
            return false;
        }
        // Even if this process was paused, there are no unread messages from the leader.
        awakeSince = Math.min(awakeSince, millis.getAsLong() - patienceMillis);
        return true;
    }

    synchronized void poll() {
        long now = millis.getAsLong();
        if (now - lastPoll > timeoutMillis / 2) {
            // This process was paused and may have unread messages from the leader.
            awakeSince = now;
        }
        lastPoll = now;
        long silent = Math.min(follower.silentMillis(), now - awakeSince);
        if (silent >= patienceMillis) {
            LOG.info("no leader heard of for {} ms: standing for election", silent);
            patienceMillis = timeout();
            follower.standForElection();
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private record RatisFollower(Division division) implements Follower {
        @Override
        public long silentMillis() {
            if (!division.getInfo().isFollower() || !division.getInfo().isAlive()) {
                return 0;
            }
            FollowerInfoProto info = division.getInfo().getRoleInfoProto().getFollowerInfo();
            // An append in progress counts as contact with the leader, however slow the disk is.
            return info.getOutstandingOp() > 0 ? 0 : info.getLeaderInfo().getLastRpcElapsedTimeMs();
        }

        @Override
        public boolean silence(RaftPeerId leader, long millis) {
            Optional<?> state =
                    (Optional<?>) RatisInternals.call(RatisInternals.call(division, "getRole"), "getFollowerState");
            if (state.isEmpty() || !leader.equals(division.getInfo().getLeaderId())) {
                return true;
            }
            if (division.getInfo().getRoleInfoProto().getFollowerInfo().getOutstandingOp() > 0) {
                return false;
            }
            RatisInternals.set(
                    state.get(), "lastRpcTime", Timestamp.currentTime().addTimeMs(-millis));
            return true;
        }

        /** Starts with a pre-vote, so nothing changes if the other peers still hear from the leader. */
        @Override
        public void standForElection() {
            try {
                Method change = division.getClass().getDeclaredMethod("changeToCandidate", boolean.class);
                change.setAccessible(true);
                change.invoke(division, false);
            } catch (InvocationTargetException e) {
                LOG.debug("it is no follower any more: {}", String.valueOf(e.getCause()));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("this is another Ratis than 3.3.0", e);
            }
        }
    }
}
