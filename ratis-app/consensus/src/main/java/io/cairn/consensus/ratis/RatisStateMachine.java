package io.cairn.consensus.ratis;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.raft.CommitListener;
import io.cairn.consensus.raft.RaftState;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.consensus.ratis.convert.RaftGroups;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.storage.CommitIndexFile;
import io.cairn.consensus.ratis.storage.Preallocation;
import io.cairn.consensus.ratis.storage.RaftLogDurability;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.storage.TermDurability;
import io.cairn.consensus.ratis.workaround.DivisionThreads;
import io.cairn.consensus.ratis.workaround.GrantedVotes;
import io.cairn.consensus.ratis.workaround.InstallRequests;
import io.cairn.store.batch.Entry;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.command.Trait;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.JavaUtils;
import org.jspecify.annotations.Nullable;

/**
 * Connects Ratis to the rest of the peer by turning Ratis' callbacks into calls to a {@link CommitListener} and to
 * Cairn's workarounds. This class holds none of the replicated data, and is unrelated to an application's state
 * machine.
 *
 * <p>Snapshots are not taken in this class. {@code Snapshotter}, in the package {@code io.cairn.consensus.snapshot},
 * takes them on its own thread whenever {@code SnapshotSchedule} decides that one is due. There are two reasons:
 *
 * <ul>
 *   <li>Ratis calls {@link #takeSnapshot} on the apply thread, so a snapshot taken there would stop all writes until it
 * was complete.
 *   <li>Ratis purges the Raft log up to the index that {@link #takeSnapshot} returns. Cairn usually purges only up to
 * an older snapshot, because lagging followers, snapshot transfers and continuous backups may still need later entries.
 * </ul>
 *
 * <p>{@link #takeSnapshot} therefore only reports a snapshot that is already durable, which triggers the purge. Cairn
 * also transfers snapshots itself, and installs them while Ratis is closed, because Ratis' own install keeps entries
 * that the snapshot contradicts and loses the snapshot's configuration (see {@link InstallRequests}).
 */
final class RatisStateMachine extends BaseStateMachine {
    private static final CompletableFuture<Message> DONE = CompletableFuture.completedFuture(Message.EMPTY);

    /**
     * The interval at which the commit index and the synced index are made durable. After a power loss, the stored
     * values can be out of date by this much, until the peer reaches a majority again.
     */
    private static final Duration COMMIT_SYNC_INTERVAL = Duration.ofSeconds(1);

    private final CommitListener consumer;
    private final RaftState raft;
    private final TermDurability durability;
    private final GrantedVotes votes;
    private final InstallRequests install;
    private final Scheduler scheduler;
    private volatile Future<?> commitSync = DONE;
    private volatile @Nullable CommitIndexFile commitIndex;
    private volatile @Nullable RaftLogDurability raftLogFiles;
    private volatile @Nullable Preallocation preallocation;
    private volatile boolean closing;

    RatisStateMachine(
            CommitListener consumer,
            RaftState raft,
            TermDurability durability,
            GrantedVotes votes,
            InstallRequests install,
            Scheduler scheduler) {
        this.scheduler = scheduler;
        this.consumer = consumer;
        this.raft = raft;
        this.durability = durability;
        this.votes = votes;
        this.install = install;
    }

    /** Ratis only needs the term and index of a snapshot's last entry, because Cairn manages the files. */
    private record LastIncluded(TermIndex termIndex) implements SnapshotInfo {
        @Override
        public TermIndex getTermIndex() {
            return termIndex;
        }

        @Override
        public List<FileInfo> getFiles() {
            return List.of();
        }
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage storage) throws IOException {
        super.initialize(server, groupId, storage);
        Path current = storage.getStorageDir().getCurrentDir().toPath();
        commitIndex = CommitIndexFile.open(current);
        raftLogFiles = new RaftLogDurability(current, durability.sync());
        commitSync = scheduler.every(COMMIT_SYNC_INTERVAL, this::syncIndexes);
        preallocation = new Preallocation(
                new RaftLogFiles(current),
                Log.segmentSizeMax(server.getProperties()).getSize());
        getLifeCycle().startAndTransition(() -> {});
    }

    /** Returns the last index that this peer has recorded as committed, in this run or an earlier one. */
    long storedCommit() {
        return commitIndex().index();
    }

    private CommitIndexFile commitIndex() {
        return Objects.requireNonNull(commitIndex, "the Raft log has not been opened");
    }

    private RaftLogDurability raftLogFiles() {
        return Objects.requireNonNull(raftLogFiles, "the Raft log has not been opened");
    }

    private void syncIndexes() {
        try {
            commitIndex().sync();
            raftLogFiles().syncIndex();
        } catch (IOException e) {
            // A sync in progress fails when its file is closed, which is not a fault.
            failedUnlessClosing("write of the commit index", e);
        }
    }

    /**
     * Records the commit index before anyone can see an entry's effect. One write covers all entries committed so far.
     */
    private EntryId committed(long term, long raftIndex) throws IOException {
        EntryId entryId = RaftIds.entryId(term, raftIndex);
        if (entryId.index() > storedCommit()) {
            commitIndex().raise(Math.max(entryId.index(), raft.commit()));
        }
        return entryId;
    }

    /**
     * Returns whether the entry has an auth command. The commit index is synced before such an entry is applied, so
     * that revoked access stays revoked after a power loss.
     */
    private static boolean changesAccess(Entry entry) {
        return entry.batches().stream().anyMatch(batch -> batch.has(Trait.CHANGES_ACCESS));
    }

    /** Called by the thread that writes the Raft log, before it fsyncs and acknowledges its writes. */
    @Override
    public CompletableFuture<Void> flush(long index) {

        try {
            if (raftLogFiles().ensure()) {
                Objects.requireNonNull(preallocation).extendOpenSegment();
            }
            return raftLogFiles().flush(index + 1, raft.term());
        } catch (IOException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    /**
     * Records a truncation of the Raft log. Ratis numbers entries from 0, and Cairn numbers them from 1. The argument
     * is Ratis' index of the first deleted entry, which equals Cairn's index of the last remaining entry.
     */
    @Override
    public CompletableFuture<Void> truncate(long index) {
        try {
            return raftLogFiles().truncation(index);
        } catch (IOException e) {
            throw fatal("truncation of the Raft log", e);
        }
    }

    @Override
    public TermIndex getLastAppliedTermIndex() {
        return RaftIds.termIndex(consumer.delivered());
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        EntryId reported = consumer.purgeLimit().reported();
        return reported.index() == 0 ? null : new LastIncluded(RaftIds.termIndex(reported));
    }

    /**
     * Takes no snapshot, because Cairn has already taken it. Ratis purges the Raft log up to the index that this
     * returns.
     */
    @Override
    public long takeSnapshot() {
        return consumer.purgeLimit().report().index() - 1;
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        Proposal proposal = (Proposal) request.getMessage();
        return TransactionContext.newBuilder()
                .setStateMachine(this)
                .setClientRequest(request)
                .setLogData(proposal.content())
                .setStateMachineContext(proposal)
                .build();
    }

    /**
     * Rejects a proposal that was made for another term. This runs under the server's monitor, so the current term is
     * the term that the entry gets.
     */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) throws IOException {
        if (transaction.getStateMachineContext() instanceof Proposal proposal && proposal.term() != raft.term()) {
            throw new StateMachineException(
                    "the proposal was made for term " + proposal.term(),
                    new RefusedException(RefusedException.Reason.WRONG_TERM),
                    false);
        }
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        try {

            ByteString data = entry.getStateMachineLogEntry().getLogData();
            Entry contents = transaction.getStateMachineContext() instanceof Proposal proposal
                    ? proposal.entry()
                    : EntryCodec.decode(data.asReadOnlyByteBuffer());
            EntryId entryId = committed(entry.getTerm(), entry.getIndex());
            if (changesAccess(contents)) {
                commitIndex().sync();
            }
            consumer.apply(entryId, contents, data.size());
            return DONE;
        } catch (Throwable unexpected) {
            throw fatal("apply of entry " + entry.getIndex(), unexpected);
        }
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        try {
            consumer.configuration(committed(term, index), RaftIds.configuration(configuration));
        } catch (Throwable unexpected) {
            throw fatal("apply of configuration " + index, unexpected);
        }
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        try {
            consumer.advance(RaftIds.entryId(term, index));
        } catch (Throwable unexpected) {
            throw fatal("apply of entry " + index, unexpected);
        }
    }

    private FaultException fatal(String what, Throwable cause) {
        consumer.failed(what, cause);
        return new FaultException(what, cause);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        if (member.getPeerId().equals(leader)) {
            requireElected(member);
            durability.ensureOwn(raft.term());
        }
        install.leaderChanged(raft.term());
        consumer.leadershipChanged();
    }

    /**
     * Checks that this peer has the votes to lead. Ratis has not sent anything as the leader yet, and will not if this
     * throws.
     */
    private void requireElected(RaftGroupMemberId self) {
        Division division = division();
        long term = division.getInfo().getCurrentTerm();
        if (!votes.elect(RaftIds.id(self.getPeerId()), term, RaftGroups.configuration(division.getRaftConf()))) {
            throw fatal(
                    "the election",
                    new IllegalStateException("about to lead term " + term + " without the votes of a majority"));
        }
    }

    /**
     * Returns the division, which is Ratis' object for this peer's membership in the Raft group. It is looked up in the
     * server, because a sole voter may be elected before {@link RatisLog} is open.
     */
    private Division division() {
        return JavaUtils.callAsUnchecked(() -> getServer().join().getDivision(getGroupId()));
    }

    @Override
    public void notifyLeaderReady() {
        DivisionThreads.watch(division(), this::failedUnlessClosing);
        consumer.leadershipChanged();
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto failed) {
        // Closing the division interrupts the idle log writer. If the writer dequeues an entry at that time, the write
        // fails. Ignore that failure, because Ratis drops queued entries on close anyway.
        if (!closing || !Thread.currentThread().isInterrupted()) {
            consumer.failed("write of the Raft log", cause);
        }
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean all) {
        consumer.failed("the Raft server was shut down", new IOException(all ? "server closed" : "election failed"));
    }

    void failedUnlessClosing(String what, Throwable cause) {
        if (!closing) {
            consumer.failed(what, cause);
        }
    }

    /** Announces that the division is about to be closed on purpose. */
    void closing() {
        closing = true;
    }

    @Override
    public void close() throws IOException {
        failedUnlessClosing("the Raft server closed", new IOException("division closed"));
        commitSync.cancel(false);
        CommitIndexFile file = commitIndex;
        if (file != null) {
            file.close();
        }
        RaftLogDurability files = raftLogFiles;
        if (files != null) {
            files.close();
        }
    }
}
