package io.cairn.consensus.simulation;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.store.model.EntryId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Observes all peers and checks each step against the history of the whole cluster. Indices count from 0. */
final class Checker {
    private final World world;

    /** The committed entries by index. Peers share the objects, so entries can be compared by identity. */
    private final List<LogEntryProto> committed = new ArrayList<>();

    /** A bit for each peer that has ever synced the entry. */
    private final Map<LogEntryProto, Integer> syncedBy = new IdentityHashMap<>();

    /** The highest commit index that each peer has ever had. */
    private final long[] commits;
    /**
     * The highest commit index that each peer has reported. A leader may use it as that peer's match index, because
     * doing so commits nothing new.
     */
    private final long[] reportedCommits;

    /** The revision that each write created. The n-th write to execute creates revision n. */
    private final Map<Long, Long> revisions = new HashMap<>();

    /** The writes in the order of their execution. */
    private final List<Execution> executions = new ArrayList<>();

    /** The timestamp of each entry that contains batches, by entry index. */
    private final Map<Long, Long> times = new HashMap<>();

    /** The process that received each write, and the newest executed write of each process. */
    private final Map<Long, SimulatedPeer> proposers = new HashMap<>();

    private final Map<SimulatedPeer, Long> newestExecuted = new IdentityHashMap<>();

    private final Set<Long> rejected = new HashSet<>();

    private record Execution(long write, long firstMicros) {}

    Checker(World world) {
        this.world = world;
        this.commits = new long[world.scenario.peers() + 1];
        Arrays.fill(commits, -1);
        this.reportedCommits = commits.clone();
    }

    void synced(int peer, LogEntryProto entry) {
        syncedBy.merge(entry, 1 << peer, (a, b) -> a | b);
    }

    void committed(int peer, LogEntryProto entry, boolean leads) {
        int index = (int) entry.getIndex();
        if (index == committed.size()) {
            committed.add(entry);
            world.record(
                    leads ? Event.ENTRY_COMMITTED : Event.ENTRY_COMMITTED_EARLY,
                    peer,
                    () -> entryId(entry).toString());
        }
        LogEntryProto first = committed.get(index);
        world.check(
                first == entry,
                Invariant.COMMITTED_ENTRIES_NEVER_CHANGE,
                () -> "p" + peer + " commits " + entryId(entry) + " in place of " + entryId(first));
        world.check(
                Integer.bitCount(syncedBy.getOrDefault(entry, 0)) >= world.scenario.majority(),
                Invariant.COMMITTED_ENTRIES_ARE_ON_A_MAJORITY,
                () -> "p" + peer + " commits " + entryId(entry) + ", which no majority has synced");
        reached(peer, index);
    }

    /** Records that the peer has committed up to this index, through its Raft log or a snapshot. */
    void reached(int peer, long index) {
        commits[peer] = Math.max(commits[peer], index);
    }

    void reported(int peer, long commit) {
        reportedCommits[peer] = Math.max(reportedCommits[peer], commit);
    }

    long highestCommit(int peer) {
        return commits[peer];
    }

    /** @param entry the leader's entry at the match index; null if its log has none */
    void matched(int leader, int follower, long index, LogEntryProto entry) {
        LogEntryProto agreed = index < committed.size() ? committed.get((int) index) : null;
        LogEntryProto expected = entry == null ? agreed : entry;
        boolean synced = (syncedBy.getOrDefault(expected, 0) & (1 << follower)) != 0;
        world.check(
                synced || (expected == agreed && Math.max(commits[follower], reportedCommits[follower]) >= index),
                Invariant.MATCH_INDEX_IS_DURABLE,
                () -> "p" + leader + " counts p" + follower + " for its entry " + (index + 1)
                        + ", which that peer never synced");
    }

    void executed(int peer, long write, long revision) {
        if (revision > executions.size()) {
            executions.add(new Execution(write, world.micros()));
            checkOrder(write);
        }
        long agreed = executions.get((int) revision - 1).write();
        long first = revisions.computeIfAbsent(write, w -> revision);
        world.check(
                agreed == write,
                Invariant.COMMITTED_ENTRIES_NEVER_CHANGE,
                () -> "revision " + revision + " is write " + write + " on p" + peer + ", but was write " + agreed);
        world.check(
                first == revision,
                Invariant.WRITES_APPLY_ONCE,
                () -> "p" + peer + " applies write " + write + " at revision " + revision + ", after " + first);
        checkNoEffectIfRejected(write);
    }

    /** Call before the process gets the write. Writes are numbered in the order of these calls. */
    void proposed(SimulatedPeer process, long write) {
        proposers.put(write, process);
    }

    /** A write that was reported as failed may be missing, but none may be executed after a later one. */
    private void checkOrder(long write) {
        long newest = newestExecuted.merge(proposers.get(write), write, Math::max);
        world.check(
                newest == write || revisions.containsKey(write),
                Invariant.WRITES_APPLY_IN_ORDER,
                () -> "write " + write + " is applied after write " + newest + " of the same process");
    }

    /**
     * The simulated clocks are accurate, so an entry's timestamp is its creation time, which precedes its first apply.
     */
    void timed(int peer, EntryId entryId, long millis) {
        long first = times.computeIfAbsent(entryId.index(), index -> millis);
        world.check(
                millis == first && millis > 0 && millis <= world.time.currentTimeMillis(),
                Invariant.COMMITTED_ENTRIES_NEVER_CHANGE,
                () -> "p" + peer + " applies " + entryId + " at the time " + millis + "; the first peer had " + first);
    }

    void acknowledged(long write, long revision) {
        Long actual = revisions.get(write);
        world.check(
                actual != null && actual == revision,
                Invariant.RESPONSES_ARE_TRUE,
                () -> "write " + write + " was acknowledged with revision " + revision + ", but has " + actual);
    }

    void reportedApplied(long write) {
        world.check(
                revisions.containsKey(write),
                Invariant.RESPONSES_ARE_TRUE,
                () -> "write " + write + " was reported as applied, but is not");
    }

    void rejected(long write) {
        rejected.add(write);
        checkNoEffectIfRejected(write);
    }

    private void checkNoEffectIfRejected(long write) {
        world.check(
                !(rejected.contains(write) && revisions.containsKey(write)),
                Invariant.RESPONSES_ARE_TRUE,
                () -> "write " + write + " was rejected, but is applied");
    }

    /** @param sinceMicros the read must see what any peer had applied before this time, acknowledged or not */
    void read(int peer, long revision, long sinceMicros) {
        boolean stale =
                revision < executions.size() && executions.get((int) revision).firstMicros() < sinceMicros;
        world.check(
                !stale,
                Invariant.READS_ARE_NOT_STALE,
                () -> "p" + peer + " reads revision " + revision + ", but the next was applied before " + sinceMicros
                        + " us");
    }

    /** The highest revision on any peer. */
    long revision() {
        return executions.size();
    }

    static EntryId entryId(LogEntryProto entry) {
        return RaftIds.entryId(entry.getTerm(), entry.getIndex());
    }
}
