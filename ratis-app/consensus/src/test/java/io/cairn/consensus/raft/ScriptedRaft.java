package io.cairn.consensus.raft;

import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** A fake Raft log that returns the values that a test sets, and records the calls that it receives in order. */
public final class ScriptedRaft implements MemberChanges, ProposalTarget {

    public volatile long term;
    public volatile long leader;
    public volatile boolean leads;
    public volatile boolean ready;
    public volatile long commit;
    public volatile long earlyCommit;
    public volatile long roundTripNanos;
    public volatile Configuration configuration = Configuration.EMPTY;
    public volatile RefusedException.Reason refusal;
    public final BlockingQueue<Proposed> appended = new LinkedBlockingQueue<>();
    public final List<String> asked = new CopyOnWriteArrayList<>();
    public final List<List<Participant>> reconfigured = new CopyOnWriteArrayList<>();
    public volatile CompletableFuture<?> reconfiguration = CompletableFuture.completedFuture(null);

    /** Whether configuration changes take effect immediately. A request that makes two changes requires this. */
    public volatile boolean reconfigures;

    public final Map<Long, Long> silentMillis = new ConcurrentHashMap<>();
    public final Map<Long, ReplicationState> replication = new ConcurrentHashMap<>();
    public final Map<Long, Long> commits = new ConcurrentHashMap<>();
    public final List<Long> transferred = new CopyOnWriteArrayList<>();
    public volatile CompletableFuture<?> transfer = CompletableFuture.completedFuture(null);
    public volatile Runnable whenAskedForCommit = () -> {};

    @Override
    public long term() {
        asked.add("term");
        return term;
    }

    @Override
    public long leader() {
        return leader;
    }

    @Override
    public boolean leads() {
        return leads;
    }

    @Override
    public boolean leadsReady() {
        asked.add("ready");
        return ready;
    }

    @Override
    public long commit() {
        asked.add("commit");
        long now = commit;
        whenAskedForCommit.run();
        return now;
    }

    @Override
    public Configuration configuration() {
        return configuration;
    }

    @Override
    public void expediteCommit(long follower, long index, List<String> subscribedPrefixes) {
        asked.add("expedite " + index);
    }

    @Override
    public long earlyCommit() {
        return earlyCommit;
    }

    @Override
    public long roundTripNanos(long origin) {
        return roundTripNanos;
    }

    @Override
    public CompletableFuture<Void> append(Proposed proposed) {
        if (refusal != null) {
            return CompletableFuture.failedFuture(new RefusedException(refusal));
        }
        appended.add(proposed);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void pump() {
        asked.add("pump");
    }

    @Override
    public CompletableFuture<?> reconfigure(Configuration from, List<Participant> to) {
        reconfigured.add(to);
        if (reconfigures) {
            configuration = new Configuration(to, List.of());
        }
        return reconfiguration;
    }

    @Override
    public CompletableFuture<?> transfer(@Nullable Long target, Duration timeout) {
        transferred.add(target);
        return transfer;
    }

    /** By default, the leader and all peers that have ever responded are in sync. */
    @Override
    public ReplicationState replication(long member) {
        boolean responds = member == leader || silentMillis.containsKey(member);
        return replication.getOrDefault(member, responds ? ReplicationState.IN_SYNC : ReplicationState.UNREACHABLE);
    }

    @Override
    public long commitOf(long peer) {
        return commits.getOrDefault(peer, 0L);
    }

    @Override
    public long silentMillis(long peer) {
        return silentMillis.getOrDefault(peer, Long.MAX_VALUE);
    }

    /** The log is empty, and every member that is in sync acknowledges any new entry immediately. */
    @Override
    public long appendedIndex() {
        return 0;
    }

    @Override
    public long flushIndex() {
        return 1;
    }

    @Override
    public long matchIndex(long member) {
        return replication(member).isInSync() ? 1 + commitOf(member) : 0;
    }

    @Override
    public boolean hearsLeader() {
        return !leads;
    }

    @Override
    public void permitHeartbeats(HeartbeatPermit permit) {
        asked.add("permit");
    }
}
