package io.cairn.consensus.ratis.rpc;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.raft.Pipelining;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.workaround.AppendSuspension;
import io.cairn.consensus.ratis.workaround.MemberStaging;
import io.cairn.store.batch.Entry;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.LongPredicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftConfiguration;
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
 * Replicates the leader's log to one follower. A nearby follower has one request in flight at a time, a distant one as
 * many as its {@link AppendWindow} allows. The next index advances only with a reply, so a lost request or reply only
 * causes the same entries to be resent. Heartbeats are sent in parallel with these requests, and pings measure the
 * distance.
 *
 * <p>Everything runs on the thread of this follower's connections, which may block without delaying other followers.
 * Other threads only read the volatile fields, to avoid waking that thread unnecessarily.
 */
public final class Replicator extends LogAppenderBase {
    private static final Logger LOG = LoggerFactory.getLogger(Replicator.class);

    /**
     * The timeout of an append request. It allows for a slow link and a slow disk. Heartbeats detect a dead connection
     * much sooner.
     */
    private static final Duration APPEND_TIMEOUT = Duration.ofSeconds(60);

    /** The pause after a request that made no progress. It is short compared to an election. */
    private static final Duration RETRY_AFTER = Duration.ofMillis(100);

    /**
     * The interval at which the leader checks whether its own entries are on disk. Ratis does not report the end of the
     * leader's own fsync, which an early commit has to wait for.
     */
    private static final Duration FLUSH_POLL_INTERVAL = Duration.ofNanos(500_000);

    /**
     * The maximum number of pings in a row to a follower that seems distant. A single ping may be slow only because it
     * had to wait for a CPU.
     */
    private static final int PINGS_MAX = 4;

    /** The value that stands for the round-trip time of a follower that does not respond. */
    static final long UNKNOWN = -1;

    /**
     * @param unreadable the index of the last entry that could not be read from the Raft log
     * @param permitted whether the leader of a term has a valid {@link io.cairn.consensus.raft.HeartbeatPermit}
     */
    record Shared(
            AppendSuspension pause,
            EarlyCommit earlyCommit,
            LeavingVoters leaving,
            Hedging hedging,
            AtomicLong unreadable,
            LongPredicate permitted,
            CatchUpChoice choice,
            Duration electionTimeout,
            Clock clock) {}

    private final FollowerLink link;
    private final FollowerProgress progress;
    private final CatchUpChoice choice;
    private final FollowerLag lag;
    private final Shared shared;
    private final long id;

    /** Whether this leader has added the follower to the configuration. */
    private final boolean added;

    private final AppendWindow window = new AppendWindow();
    private final RoundTrip roundTrip = new RoundTrip();

    private final CommitTiming timing;

    /** The highest commit index sent. */
    private volatile long sentCommit = RaftLog.INVALID_LOG_INDEX;

    /** Whether sending entries is paused. It is paused before the start, and until a retry is due. */
    private volatile boolean sendingPaused = true;

    /** Whether entries wait for the {@link Hedging#DELAY}, unless a client of the follower needs them. */
    private volatile boolean hedged;

    /** Cleared by a failed heartbeat, so that no entries are read for a follower that is down. */
    private volatile boolean reachable = true;

    private Future<?> delayedCommit = CompletableFuture.completedFuture(null);

    private Future<?> flushPoll = delayedCommit;
    private Future<?> hedgeEnd = delayedCommit;
    /** Whether a failure was logged since entries last got through. */
    private boolean reported;

    Replicator(Division division, LeaderState leader, FollowerInfo follower, FollowerLink link, Shared shared) {
        super(division, leader, follower);
        this.link = link;
        this.timing = new CommitTiming(shared.clock());
        this.choice = shared.choice();
        this.progress = new FollowerProgress(this, timing::limit, shared.unreadable()::set, choice);
        this.lag = new FollowerLag(
                shared.clock(), shared.electionTimeout(), getRaftLog().getNextIndex() - 1);
        this.shared = shared;
        this.id = RaftIds.id(follower.getId());
        this.added = leader.isFollowerBootstrapping(follower);
        MemberStaging.skip(leader, follower);
    }

    /**
     * Returns whether the follower needs a snapshot. A new member starts from a snapshot even if the leader still has
     * the whole Raft log, so that the member need not replay every entry.
     */
    @Override
    public boolean shouldInstallSnapshot(boolean hasSnapshot) {
        return added && !getFollower().hasAttemptedToInstallSnapshot() || super.shouldInstallSnapshot(hasSnapshot);
    }

    /**
     * Starts the heartbeats and the replication on the link's thread, instead of the thread that Ratis would create.
     */
    @Override
    public void start() {
        link.execute(this::tick);
        link.execute(this::resume);
    }

    @Override
    public void run() {
        throw new UnsupportedOperationException("a replicator runs on the thread of its link");
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        CompletableFuture<LifeCycle.State> stopped = super.stopAsync();
        link.close();
        return stopped;
    }

    /**
     * Sends the commit index without delay once it covers this entry, if clients of the follower may be waiting for it.
     * Thread-safe.
     */
    void appended(Entry entry, long index) {
        timing.appended(entry);
        if (entry.isAwaitedAt(id, timing.hasReaders())) {
            expedite(index);
        }
    }

    private void expedite(long index) {
        timing.expedite(index);
        notifyLogAppender();
    }

    /** Sends the commit index without delay once it reaches an index that a read waits for. Thread-safe. */
    void expediteRead(long index, List<String> subscribedPrefixes) {
        timing.read(index, subscribedPrefixes);
        notifyLogAppender();
    }

    /** Returns the follower's replication state. Thread-safe. */
    ReplicationState state() {
        if (!isRunning()) {
            return ReplicationState.UNKNOWN;
        }
        if (!reachable || lag.isSilent()) {
            return ReplicationState.UNREACHABLE;
        }
        if (shared.pause().isPaused(id)) {
            return ReplicationState.NO_SPACE;
        }
        return progress.needsSnapshot()
                ? ReplicationState.NEEDS_SNAPSHOT
                : lag.state(getFollower().getMatchIndex());
    }

    /** Returns the milliseconds since the follower last responded. Thread-safe. */
    long silentMillis() {
        return isRunning() ? lag.silence().toMillis() : Long.MAX_VALUE;
    }

    /** Returns the round-trip time in nanoseconds, or {@link #UNKNOWN}. Thread-safe. */
    long roundTripNanos() {
        return reachable ? roundTrip.nanos().orElse(UNKNOWN) : UNKNOWN;
    }

    private boolean isDistant() {
        return Pipelining.depth(roundTripNanos()) > 1;
    }

    /** Returns whether the follower may commit entries before the leader does. Thread-safe. */
    boolean commitsEarly() {
        return isDistant() && EarlyCommit.isMajority(getServer(), getFollowerId());
    }

    /** Called by Ratis after each append and each commit, on any thread. */
    @Override
    public void notifyLogAppender() {
        if (reachable && (hasRoom() && hasUnsentEntries() || isCommitDue() || isWaitingForFlush())) {
            link.execute(this::advance);
        }
    }

    private boolean hasRoom() {
        return !sendingPaused && !isHedged() && (window.isEmpty() || isStreaming());
    }

    private boolean isHedged() {
        return hedged && timing.awaited() < nextToSend();
    }

    private boolean isStreaming() {
        return !window.isEmpty() && window.canOverlap() && isDistant();
    }

    private long nextToSend() {
        return window.next(getFollower().getNextIndex());
    }

    private boolean hasUnsentEntries() {
        return nextToSend() < getRaftLog().getNextIndex();
    }

    private boolean isCommitDue() {
        long next = isStreaming() ? nextToSend() : getFollower().getNextIndex();
        return sentCommit < timing.awaited() && sentCommit < progress.commit(next);
    }

    /** Returns whether a client of the follower waits for an entry that it could commit early. */
    private boolean isWaitingForFlush() {
        return isStreaming() && sentCommit < Math.min(timing.awaited(), nextToSend() - 1) && commitsEarly();
    }

    /**
     * Sends two heartbeats per election timeout, and more to a follower that is down, to detect quickly that it has
     * recovered.
     */
    private void tick() {
        long period = shared.electionTimeout().toMillis() / 2;
        boolean permitted = isPermitted();
        link.schedule(
                Duration.ofMillis(reachable && permitted ? period : Math.min(period, RETRY_AFTER.toMillis())),
                this::tick);
        if (!permitted) {
            return;
        }
        getLeaderState().checkHealth(getFollower());
        lag.sample(getRaftLog().getFlushIndex(), getFollower().getMatchIndex());
        timing.expedite(getRaftLog().getLastCommittedIndex());
        if (reachable && !roundTrip.wasNearbyInThisPeriod()) {
            ping(PINGS_MAX);
        }
        sendHeartbeat();
    }

    /**
     * Measures the round-trip time. Heartbeats alone are not enough. Until the JVMs have compiled Ratis' code, a
     * heartbeat takes several milliseconds, and a nearby follower would be treated as a distant one just when the CPU
     * is scarce.
     */
    private void ping(int attempts) {
        long sentNanos = shared.clock().nanoTime();
        link.ping(RaftClient.REPLY_TIMEOUT).thenRun(() -> {
            roundTrip.record(sentNanos, shared.clock().nanoTime());
            if (attempts > 1 && isDistant()) {
                ping(attempts - 1);
            }
        });
    }

    private boolean isPermitted() {
        return shared.permitted().test(progress.term());
    }

    private void resume() {
        sendingPaused = false;
        advance();
    }

    private void advance() {
        if (!reachable || !isRunning() || !isPermitted()) {
            return;
        }
        try {
            if (commitsEarly()) {
                progress.offer(shared.earlyCommit());
            }
            replicate();
        } catch (IOException | RuntimeException e) {
            retry(e);
        }
        if (isCommitDue()) {
            sendCommit();
        }

        if (isWaitingForFlush()) {
            flushPoll.cancel(false);
            flushPoll = link.schedule(FLUSH_POLL_INTERVAL, this::advance);
        }
    }

    private void replicate() throws IOException {
        InstallSnapshotRequestProto install = !sendingPaused && window.isEmpty() ? progress.install() : null;
        if (install != null) {
            sendInstall(install);
            return;
        }
        while (hasRoom() && hasUnsentEntries() && !shared.pause().isPaused(id)) {
            long next = nextToSend();
            long raftLogEnd = getRaftLog().getNextIndex();
            RaftConfiguration members = getServer().getRaftConf();
            long end =
                    shared.leaving().end(members, getServer().getMemberId().getPeerId(), raftLogEnd, getFollowerId());
            if (next >= end) {
                pauseSending();
                return;
            }
            AppendEntriesRequestProto request = progress.entries(next, end);
            if (LeavingVoters.hasLaterConfiguration(request, members)) {
                // The request contains a configuration that Ratis has not activated yet. Ratis notifies this replicator
                // again after the activation.
                return;
            }
            if (timing.hasReaders()) {
                delayedCommit.cancel(false);
            }
            sendInOrder(request, next);
        }
    }

    private void sendInstall(InstallSnapshotRequestProto request) {
        window.sent(nextToSend(), 0);
        // The follower accepts nothing else while it installs.
        window.drain();
        send(link::install, request, RaftClient.REPLY_TIMEOUT)
                .whenComplete((reply, failure) -> window.completed(0, false))
                .thenApply(progress::replied)
                .whenComplete(this::proceed);
    }

    /**
     * Sends the commit index. If entries are in flight, the commit index follows them on the same connection, so that
     * it can cover them. A heartbeat uses another connection, and might overtake the entries.
     */
    private void sendCommit() {
        if (isStreaming()) {
            long next = nextToSend();
            sendInOrder(progress.empty(next), next);
        } else if (timing.hasReaders()
                && progress.commit(getFollower().getNextIndex())
                        <= getFollower().getMatchIndex()) {
            announceCommit();
        } else {
            sendHeartbeat();
        }
    }

    /**
     * Sends the commit index without requesting a reply. A follower whose clients read or watch gets a message for each
     * commit. If the follower has already acknowledged the committed entries, the leader needs no reply, and sending
     * one would only slow down those clients. If the message is lost, the next heartbeat carries the commit index.
     */
    private void announceCommit() {
        sentCommit = Math.max(sentCommit, progress.commit(getFollower().getNextIndex()));
        AppendEntriesRequestProto request = progress.heartbeat();
        // See send() for why this comes after the request was built.
        if (isRunning()) {
            link.announce(request);
        }
    }

    private void sendInOrder(AppendEntriesRequestProto request, long next) {
        int bytes = request.getSerializedSize();
        long commit = request.getLeaderCommit();
        long end = next + request.getEntriesCount();
        window.sent(end, bytes);
        sentCommit = Math.max(sentCommit, commit);
        send(link::append, request, APPEND_TIMEOUT)
                .whenComplete((reply, failure) -> window.completed(bytes, failure == null && isAccepted(reply)))
                .thenApply(reply -> {
                    reported = false;
                    if (isAccepted(reply)) {
                        choice.progressed();
                    }
                    hedgeAfter(request);
                    record(reply, next, commit);
                    return isAccepted(reply) || getFollower().getNextIndex() != next;
                })
                .whenComplete(this::proceed);
    }

    /**
     * Delays the next entries for this follower if a majority has acknowledged the request's entries without it (see
     * {@link Hedging}). Call before raising this follower's match index. Otherwise, two followers that reply
     * concurrently could each see a majority without themselves, and both would be delayed.
     */
    private void hedgeAfter(AppendEntriesRequestProto request) {
        hedgeEnd.cancel(false);
        hedged = !timing.hasReaders()
                && !isDistant()
                && shared.hedging().delaysAfter(request, getServer(), getFollowerId());
        if (hedged) {
            hedgeEnd = link.schedule(Hedging.DELAY, this::endHedge);
        }
    }

    private void endHedge() {
        hedged = false;
        advance();
    }

    private static boolean isAccepted(AppendEntriesReplyProto reply) {
        return reply.getResult() == AppendResult.SUCCESS;
    }

    private void proceed(@Nullable Boolean progressed, @Nullable Throwable failure) {
        if (failure != null) {
            retry(cause(failure));
        } else if (Boolean.TRUE.equals(progressed)) {
            scheduleCommit();
            advance();
        } else {
            pauseSending();
        }
    }

    private void scheduleCommit() {
        if (delayedCommit.isDone()) {
            delayedCommit =
                    link.schedule(timing.delay(), () -> expedite(getFollower().getMatchIndex()));
        }
    }

    private static Throwable cause(Throwable completion) {
        return Objects.requireNonNullElse(completion.getCause(), completion);
    }

    private void retry(Throwable failure) {
        report(failure);
        pauseSending();
    }

    private void pauseSending() {
        if (!sendingPaused) {
            sendingPaused = true;
            link.schedule(RETRY_AFTER, this::resume);
        }
    }

    private void sendHeartbeat() {
        long next = getFollower().getNextIndex();
        sentCommit = Math.max(sentCommit, progress.commit(next));
        AppendEntriesRequestProto request = progress.heartbeat();
        long sentNanos = shared.clock().nanoTime();
        send(link::heartbeat, request, RaftClient.REPLY_TIMEOUT).whenComplete((reply, failure) -> {
            reachable = failure == null;
            if (failure == null) {
                roundTrip.record(sentNanos, shared.clock().nanoTime());
                record(reply, next, request.getLeaderCommit());
                advance();
            } else {
                heartbeatFailed(cause(failure));
            }
        });
    }

    private void heartbeatFailed(Throwable failure) {
        choice.unreachable();
        report(failure);
        if (failure instanceof SocketTimeoutException) {
            // After a partition, a new connection works immediately, whereas an old one waits for TCP's next
            // retransmission.
            link.disconnect(failure);
        }
    }

    /**
     * Records the reply to an append or a heartbeat.
     *
     * @param next the index after the request's previous entry. A rejection is ignored as outdated unless this is still
     *     the follower's next index.
     * @param commit the commit index in the request
     */
    private void record(AppendEntriesReplyProto reply, long next, long commit) {
        if (reply.getResult() == AppendResult.NOT_LEADER) {
            onFollowerTerm(reply.getTerm());
            return;
        }
        if (reply.getResult() == AppendResult.INCONSISTENCY
                && next == getFollower().getNextIndex()) {
            progress.rejected(reply);
        }
        progress.replied(reply, commit);
        if (!isAccepted(reply)) {
            sentCommit = Math.min(sentCommit, progress.commit(getFollower().getNextIndex()));
        }
    }

    /**
     * Sends a request if this peer is still the leader. The check must come after the request was built, because a
     * deposed leader's Raft log may already contain its successor's entries.
     */
    private <Q, R> CompletableFuture<R> send(
            BiFunction<Q, Duration, CompletableFuture<R>> method, Q request, Duration timeout) {
        CompletableFuture<R> sent = isRunning()
                ? method.apply(request, timeout)
                : CompletableFuture.failedFuture(new IOException("no longer the leader"));
        return sent.thenApply(reply -> {
            getFollower().updateLastRpcResponseTime();
            lag.responded();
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

    /** Returns 0. Only Ratis' linearizable reads need the call id, and Cairn does not use them. */
    @Override
    public long getCallId() {
        return 0;
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }
}
