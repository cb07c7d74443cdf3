package io.cairn.consensus.simulation;

import io.cairn.consensus.raft.LeaderRaftLog;
import io.cairn.consensus.raft.RaftState;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.store.batch.Entry;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.command.MalformedBatchException;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Models the Ratis server: terms, elections, Raft log syncs and the apply thread. The model has no pre-vote and no
 * quorum check on the leader, so it has more disruptive elections and keeps deposed leaders longer than Ratis does. As
 * in Ratis, indices count from 0, except in the methods of Cairn's interfaces.
 */
final class ModelRaft implements RaftState, LeaderRaftLog {
    private static final int SYNC_MICROS = 3000;
    private static final int APPLY_MICROS = 1000;
    private static final Duration VOTE_TIMEOUT = Duration.ofSeconds(1);

    private record VoteRequest(long term, int candidate, EntryId last) {}

    private record Vote(long term, boolean granted) {}

    private final SimulatedPeer peer;
    private final World world;
    private final Disk disk;
    private final ModelRaftLog raftLog;
    private final Configuration configuration;
    private final Runnable elected;

    private int leader;
    private int votes;
    private long electionMicros;
    private long commit;
    private long syncsEndMicros;
    private boolean applying;
    private long nextToApply;

    /** Null unless this peer leads. */
    private ModelLeader leading;

    /** @param from the snapshot that the process starts from */
    ModelRaft(SimulatedPeer peer, EntryId from, Runnable elected) {
        this.elected = elected;
        this.peer = peer;
        this.world = peer.world;
        this.disk = peer.disk;
        this.raftLog = disk.raftLog;
        this.configuration = world.scenario.configuration();
        this.commit = from.index() - 1;
        if (raftLog.next() <= commit) {
            raftLog.skipTo(commit);
        }
    }

    void start() {
        postponeElection();
        checkElectionTimer();
    }

    void crash() {
        stepDown();
        raftLog.sync(world.random.nextLong(raftLog.synced(), raftLog.next()), this::synced);
        long lost = raftLog.next() - raftLog.synced() - 1;
        if (lost > 0) {
            peer.record(Event.UNSYNCED_ENTRIES_LOST, () -> Long.toString(lost));
            raftLog.truncate(raftLog.synced() + 1);
        }
    }

    @Override
    public long term() {
        return disk.term;
    }

    @Override
    public long leader() {
        return leader;
    }

    @Override
    public boolean leads() {
        return leading != null;
    }

    @Override
    public boolean leadsReady() {
        return leading != null && leading.isReady();
    }

    @Override
    public long commit() {
        return commit + 1;
    }

    /** The commit index that a follower has reported to this leader; 0 if none. */
    long commitOf(long follower) {
        return leading == null ? 0 : leading.commitOf((int) follower) + 1;
    }

    @Override
    public Configuration configuration() {
        return configuration;
    }

    @Override
    public void expediteCommit(long follower, long index, List<String> subscribedPrefixes) {
        if (leading != null) {
            peer.replicators.expedite(follower, index, subscribedPrefixes);
        }
    }

    @Override
    public long earlyCommit() {
        return peer.replicators.earlyCommit(disk.term);
    }

    @Override
    public long roundTripNanos(long other) {
        return leading == null ? 0 : peer.replicators.roundTripNanos(other, configuration);
    }

    @Override
    public CompletableFuture<?> append(long term, Entry entry, byte[] bytes) throws RefusedException {
        if (!leadsReady()) {
            throw new RefusedException(
                    leads() ? RefusedException.Reason.NOT_READY : RefusedException.Reason.NOT_LEADER);
        }
        if (term != disk.term) {
            throw new RefusedException(RefusedException.Reason.WRONG_TERM);
        }
        if (entry.batches().size() > 1) {
            peer.record(Event.ENTRY_WITH_SEVERAL_BATCHES, () -> entry.batches().size() + " at " + (raftLog.next() + 1));
        }
        if (commit < raftLog.next() - 1) {
            peer.record(Event.ENTRIES_OVERLAP, () -> (raftLog.next() - 1 - commit) + " before " + (raftLog.next() + 1));
        }
        CompletableFuture<?> applied = leading.append(LogEntryProto.newBuilder()
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(bytes))));
        entry.batches().forEach(batch -> expediteCommit(batch.origin(), raftLog.next(), List.of()));
        return applied;
    }

    // Elections

    private void postponeElection() {
        electionMicros = world.micros()
                + Scenario.ELECTION_TIMEOUT_MICROS
                + world.random.nextInt(Scenario.ELECTION_TIMEOUT_MICROS);
    }

    private void checkElectionTimer() {
        if (world.micros() >= electionMicros) {
            postponeElection();
            if (leading == null) {
                campaign();
            }
        }
        peer.thread.schedule(Duration.ofNanos(1000 * (electionMicros - world.micros())), this::checkElectionTimer);
    }

    private void campaign() {
        observeTerm(disk.term + 1);
        disk.vote = peer.id;
        votes = 1;
        VoteRequest request = new VoteRequest(disk.term, peer.id, last());
        peer.record(Event.ELECTION, () -> "for term " + request.term());
        for (int voter = 1; voter <= world.scenario.peers(); voter++) {
            if (voter != peer.id) {
                peer.call(
                                voter,
                                VOTE_TIMEOUT,
                                request,
                                callee -> callee.follower.queue.submit(() -> callee.raft.vote(request)))
                        .thenAcceptAsync(vote -> count(request, vote), peer.thread);
            }
        }
    }

    private EntryId last() {
        LogEntryProto last = raftLog.get(raftLog.next() - 1);
        return last == null ? peer.applier.purgeLimit().reported() : Checker.entryId(last);
    }

    private Vote vote(VoteRequest request) {
        observeTerm(request.term());
        EntryId own = last();
        EntryId theirs = request.last();
        boolean upToDate = theirs.term() != own.term() ? theirs.term() > own.term() : theirs.index() >= own.index();
        boolean granted =
                request.term() == disk.term && upToDate && (disk.vote == 0 || disk.vote == request.candidate());
        if (granted) {
            disk.vote = request.candidate();
            postponeElection();
        }
        return new Vote(disk.term, granted);
    }

    private void count(VoteRequest request, Vote vote) {
        observeTerm(vote.term());
        if (vote.granted() && request.term() == disk.term && ++votes == world.scenario.majority()) {
            peer.record(Event.LEADER_ELECTED, () -> "in term " + disk.term);
            leading = new ModelLeader(peer);
            follow(peer.id, disk.term);
            elected.run();
            leading.start();
        }
    }

    /** The term and the vote are durable immediately, because RaftCallGuard syncs them before any reply. */
    void observeTerm(long term) {
        if (term > disk.term) {
            disk.term = term;
            disk.vote = 0;
            leader = 0;
            stepDown();
        }
    }

    private void stepDown() {
        if (leading != null) {
            ModelLeader deposed = leading;
            leading = null;
            deposed.stop();
            postponeElection();
        }
    }

    /** Recognizes the leader of a term that is not below this peer's. */
    void follow(int newLeader, long term) {
        observeTerm(term);
        postponeElection();
        if (leader != newLeader) {
            leader = newLeader;
            peer.follower.leaderChanged(term);
            peer.applier.leadershipChanged();
        }
    }

    // The log's thread

    /** Syncs the log as it is now, after the syncs that are queued already. */
    void sync(Runnable then) {
        LogEntryProto last = raftLog.get(raftLog.next() - 1);
        syncsEndMicros = Math.max(syncsEndMicros, world.micros())
                + world.latency(SYNC_MICROS).toNanos() / 1000;
        peer.thread.schedule(Duration.ofNanos(1000 * (syncsEndMicros - world.micros())), () -> {
            if (raftLog.get(last.getIndex()) == last) {
                raftLog.sync(last.getIndex(), this::synced);
            }
            then.run();
        });
    }

    private void synced(LogEntryProto entry) {
        peer.checker.synced(peer.id, entry);
    }

    // The apply thread

    long commitIndex() {
        return commit;
    }

    /** A peer commits only what it has synced. */
    void commitUpTo(long index) {
        while (commit < Math.min(index, raftLog.synced())) {
            peer.checker.committed(peer.id, raftLog.get(++commit), leads());
            wakeApplyThread();
        }
    }

    /** Closes the Raft log, installs the fetched snapshot, and reopens the Raft log. */
    void install() throws IOException {
        peer.snapshots.fetcher.install();
        peer.applier.installed();
        nextToApply = 0;
        peer.record(Event.INSTALL, peer.applier.purgeLimit().reported()::toString);
        commit = Math.max(commit, peer.state.lastEntry().index() - 1);
        peer.checker.reached(peer.id, commit);
        wakeApplyThread();
    }

    /** Purges on the apply thread, up to what the applier reports by then. */
    void purge(Runnable then) {
        peer.later(APPLY_MICROS, () -> {
            raftLog.purge(peer.applier.purgeLimit().report().index() - 1);
            then.run();
        });
    }

    private void wakeApplyThread() {
        if (!applying) {
            applying = true;
            peer.later(APPLY_MICROS, this::applyNext);
        }
    }

    private void applyNext() {
        applying = false;
        try {
            // The applier collects runs of entries before it reports them as delivered, so Ratis keeps its own index.
            nextToApply = Math.max(nextToApply, peer.applier.delivered().index());
            if (nextToApply <= commit) {
                apply(raftLog.get(nextToApply++));
            }
        } catch (MalformedBatchException e) {
            peer.fail("apply", e);
        }
        if (nextToApply <= commit) {
            wakeApplyThread();
        }
    }

    private void apply(LogEntryProto entry) throws MalformedBatchException {
        if (entry.hasConfigurationEntry()) {
            peer.applier.configuration(Checker.entryId(entry), configuration);
            peer.applier.advance(Checker.entryId(entry));
        } else {
            ByteString data = entry.getStateMachineLogEntry().getLogData();
            peer.applier.apply(Checker.entryId(entry), EntryCodec.decode(data.asReadOnlyByteBuffer()), data.size());
        }
        if (leading != null) {
            leading.applied(entry.getIndex());
        }
    }
}
