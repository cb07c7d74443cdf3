package io.cairn.log.ratis.rpc;

import io.cairn.log.ratis.convert.RaftIds;
import io.cairn.log.ratis.repair.EntryPause;
import io.cairn.log.ratis.repair.StagedListener;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the leader's log to one follower. One request with entries is in flight at a time, and the next index
 * advances only with its reply, so a lost reply simply leads to the same request again. Heartbeats travel beside it.
 *
 * <p>Everything runs on the thread of this follower's connections, which may block without delaying other followers.
 * Other threads only read the volatile fields, to avoid waking it for nothing.
 */
public final class Replicator extends LogAppenderBase {
    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);

    /** Allows for a slow link and a slow disk. Heartbeats detect a dead connection much sooner. */
    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(60);

    /** The pause after a request that made no progress; short compared to an election. */
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    /** If no client of the follower is waiting, the next entry gets this long to carry the commit index for free. */
    private static final Duration COMMIT_DELAY = Duration.ofMillis(3);

    private final FollowerLink link;
    private final FollowerProgress progress;
    private final EntryPause pause;
    private final long id;

    /** The highest index that a client of the follower is waiting for. */
    private final AtomicLong awaited = new AtomicLong(RaftLog.INVALID_LOG_INDEX);

    /** The highest commit index sent. */
    private volatile long sentCommit = RaftLog.INVALID_LOG_INDEX;

    /** Whether entries are held back: before the start, while a request is in flight, and until a retry is due. */
    private volatile boolean busy = true;

    /** Cleared by a failed heartbeat, so that no entries are read for a follower that is down. */
    private volatile boolean reachable = true;

    private Future<?> delayedCommit = CompletableFuture.completedFuture(null);

    /** Whether a failure was logged since entries last got through. */
    private boolean reported;

    public Replicator(
            Division division, LeaderState leader, FollowerInfo follower, FollowerLink link, EntryPause pause) {
        super(division, leader, follower);
        this.link = link;
        this.progress = new FollowerProgress(this);
        this.pause = pause;
        this.id = RaftIds.id(follower.getId());
    }

    /** Ratis gives each appender a thread, and interrupts it to stop. */
    @Override
    public void run() throws InterruptedException {
        startSending();
        new CountDownLatch(1).await();
    }

    /** Starts the heartbeats and the replication on the link's thread. */
    public void startSending() {
        link.execute(this::tick);
        link.execute(this::resume);
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        CompletableFuture<LifeCycle.State> stopped = super.stopAsync();
        link.close();
        return stopped;
    }

    /** Sends the commit index without delay once it reaches this index. Thread-safe. */
    public void expedite(long index) {
        awaited.accumulateAndGet(index, Math::max);
        notifyLogAppender();
    }

    /** Called by Ratis after each append and each commit, on any thread. */
    @Override
    public void notifyLogAppender() {
        if (reachable && (!busy && hasAppendEntries() || isCommitDue())) {
            link.execute(this::advance);
        }
    }

    private boolean isCommitDue() {
        return sentCommit < awaited.get() && sentCommit < progress.commit();
    }

    /** Sends two heartbeats per election timeout, and more to a follower that is down, to find it soon after its return. */
    private void tick() {
        long period = getServer().properties().minRpcTimeoutMs() / 2;
        link.schedule(Duration.ofMillis(reachable ? period : Math.min(period, RETRY_AFTER.toMillis())), this::tick);
        getLeaderState().checkHealth(getFollower());
        sendHeartbeat();
    }

    private void resume() {
        busy = false;
        advance();
    }

    private void advance() {
        if (!reachable || !isRunning()) {
            return;
        }
        StagedListener.mark(this);
        if (!busy) {
            replicate();
        }
        if (isCommitDue()) {
            sendHeartbeat();
        }
    }

    private void replicate() {
        try {
            InstallSnapshotRequestProto install = progress.install();
            if (install != null) {
                sendInstall(install);
            } else if (hasAppendEntries() && !pause.isPaused(id)) {
                sendEntries(progress.entries());
            }
        } catch (IOException | RuntimeException e) {
            retry(e);
        }
    }

    private void sendInstall(InstallSnapshotRequestProto request) {
        busy = true;
        send(link::install, request, RaftClient.REPLY_TIMEOUT)
                .thenApply(progress::replied)
                .whenComplete(this::proceed);
    }

    private void sendEntries(AppendEntriesRequestProto request) {
        busy = true;
        delayedCommit.cancel(false);
        sentCommit = Math.max(sentCommit, request.getLeaderCommit());
        long next = getFollower().getNextIndex();
        send(link::append, request, APPEND_TIMEOUT)
                .thenApply(reply -> {
                    reported = false;
                    record(reply, next);
                    return getFollower().getNextIndex() != next;
                })
                .whenComplete(this::proceed);
    }

    private void proceed(@Nullable Boolean progressed, @Nullable Throwable failure) {
        if (failure != null) {
            retry(cause(failure));
        } else if (Boolean.TRUE.equals(progressed)) {
            delayedCommit =
                    link.schedule(COMMIT_DELAY, () -> expedite(getFollower().getMatchIndex()));
            resume();
        } else {
            link.schedule(RETRY_AFTER, this::resume);
        }
    }

    private static Throwable cause(Throwable completion) {
        return Objects.requireNonNullElse(completion.getCause(), completion);
    }

    private void retry(Throwable failure) {
        busy = true;
        report(failure);
        link.schedule(RETRY_AFTER, this::resume);
    }

    private void sendHeartbeat() {
        sentCommit = Math.max(sentCommit, progress.commit());
        long next = getFollower().getNextIndex();
        send(link::append, progress.heartbeat(), RaftClient.REPLY_TIMEOUT).whenComplete((reply, failure) -> {
            reachable = failure == null;
            if (failure == null) {
                record(reply, next);
                advance();
            } else {
                heartbeatFailed(cause(failure));
            }
        });
    }

    private void heartbeatFailed(Throwable failure) {
        report(failure);
        if (failure instanceof SocketTimeoutException) {
            // After a partition, a new connection works at once; an old one waits for TCP's next retransmission.
            link.disconnect(failure);
        }
    }

    /** @param next the next index when the request was made; a rejection of an earlier one is out of date */
    private void record(AppendEntriesReplyProto reply, long next) {
        if (reply.getResult() == AppendResult.NOT_LEADER) {
            onFollowerTerm(reply.getTerm());
            return;
        }
        if (reply.getResult() == AppendResult.INCONSISTENCY
                && next == getFollower().getNextIndex()) {
            progress.rejected(reply);
        }
        progress.replied(reply);
        if (getFollower().getNextIndex() < next) {
            sentCommit = Math.min(sentCommit, progress.commit());
        }
    }

    /** Checks leadership after the request was built: a deposed leader's log may already hold its successor's entries. */
    private <Q, R> CompletableFuture<R> send(
            BiFunction<Q, Duration, CompletableFuture<R>> method, Q request, Duration timeout) {
        CompletableFuture<R> sent = isRunning()
                ? method.apply(request, timeout)
                : CompletableFuture.failedFuture(new IOException("no longer the leader"));
        return sent.thenApply(reply -> {
            getFollower().updateLastRpcResponseTime();
            return reply;
        });
    }

    /** Logs a failure once rather than for every attempt. */
    private void report(Throwable failure) {
        if (isRunning()) {
            link.failed();
            if (!reported) {
                reported = true;
                LOG.info("cannot replicate to {}: {}", getFollowerId(), failure.getMessage());
            }
        }
    }

    /** Only Ratis' linearizable reads need this, and Cairn has its own. */
    @Override
    public long getCallId() {
        return 0;
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }
}
