package io.cairn.log.ratis;

import io.cairn.log.raft.LogConsumer;
import io.cairn.log.raft.RefusedException;
import io.cairn.log.ratis.convert.RaftIds;
import io.cairn.log.ratis.repair.InstallReplies;
import io.cairn.log.ratis.storage.ConfigurationDurability;
import io.cairn.log.ratis.storage.LogFileDurability;
import io.cairn.log.ratis.storage.TermDurability;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.command.Entry;
import io.cairn.statemachine.command.EntryCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns Ratis' callbacks into calls of a {@link LogConsumer} and of the repairs. */
final class RatisStateMachine extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger(RatisStateMachine.class);
    private static final CompletableFuture<Void> FLUSHED = CompletableFuture.completedFuture(null);
    private static final CompletableFuture<Message> DONE = CompletableFuture.completedFuture(Message.EMPTY);

    private final LogConsumer consumer;
    private final LongSupplier currentTerm;
    private final TermDurability durability;
    private final ConfigurationDurability configurations;
    private final LogFileDurability logFiles;
    private final InstallReplies install;

    RatisStateMachine(
            LogConsumer consumer,
            LongSupplier currentTerm,
            TermDurability durability,
            ConfigurationDurability configurations,
            LogFileDurability logFiles,
            InstallReplies install) {
        this.consumer = consumer;
        this.currentTerm = currentTerm;
        this.durability = durability;
        this.configurations = configurations;
        this.logFiles = logFiles;
        this.install = install;
    }

    /** Ratis only needs a snapshot's last position; Cairn manages the files. */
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
        configurations.watch(current);
        logFiles.watch(current);
        getLifeCycle().startAndTransition(() -> {});
    }

    /** Called by Ratis' log thread before it fsyncs and acknowledges its writes. */
    @Override
    public CompletableFuture<Void> flush(long index) {
        try {
            logFiles.ensure();
            return FLUSHED;
        } catch (IOException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    @Override
    public CompletableFuture<Void> truncate(long index) {
        return logFiles.truncation();
    }

    @Override
    public TermIndex getLastAppliedTermIndex() {
        return RaftIds.termIndex(consumer.delivered());
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        Position reported = consumer.reported();
        return reported.index() == 0 ? null : new LastIncluded(RaftIds.termIndex(reported));
    }

    /** Takes none: Cairn has done that already. Ratis purges the log up to the index that this returns. */
    @Override
    public long takeSnapshot() {
        return consumer.report().index() - 1;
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

    /** Runs under the server's monitor, so the current term is the term that the entry gets. */
    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) throws IOException {
        if (transaction.getStateMachineContext() instanceof Proposal proposal
                && proposal.term() != currentTerm.getAsLong()) {
            throw new StateMachineException(
                    "made for term " + proposal.term(),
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
            consumer.apply(RaftIds.position(entry.getTerm(), entry.getIndex()), contents, data.size());
            return DONE;
        } catch (Throwable unexpected) {
            throw fatal("apply of entry " + entry.getIndex(), unexpected);
        }
    }

    /**
     * Ratis also calls this from within an install request, with a configuration that may never be applied. All other
     * calls correspond to log entries.
     */
    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        configurations.written();
        if (install.isInRequest()) {
            LOG.debug("an install request carries configuration {}", index + 1);
            return;
        }
        try {
            configurations.applied(index);
            consumer.configuration(RaftIds.position(term, index), RaftIds.configuration(configuration));
        } catch (Throwable unexpected) {
            throw fatal("apply of configuration " + index, unexpected);
        }
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        try {
            consumer.advance(RaftIds.position(term, index));
        } catch (Throwable unexpected) {
            throw fatal("apply of entry " + index, unexpected);
        }
    }

    private FaultException fatal(String what, Throwable cause) {
        consumer.failed(what, cause);
        return new FaultException(what, cause);
    }

    @Override
    public void pause() {
        consumer.pause();
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        try {
            consumer.reinitialize();
        } catch (IOException | RuntimeException | Error unexpected) {
            throw fatal("opening the installed snapshot", unexpected);
        }
        getLifeCycle().startAndTransition(() -> {});
    }

    @Override
    public CompletableFuture<@Nullable TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex first) {
        RaftPeerId leader = RaftPeerId.valueOf(
                role.getFollowerInfo().getLeaderInfo().getId().getId());
        return install.begin(leader, currentTerm.getAsLong(), first);
    }

    @Override
    public void notifySnapshotInstalled(InstallSnapshotResult result, long index, RaftPeer peer) {
        if (result != InstallSnapshotResult.SUCCESS) {
            install.consumed();
        }
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        if (member.getPeerId().equals(leader)) {
            durability.ensureOwn(currentTerm.getAsLong());
        }
        install.leaderChanged(leader, currentTerm.getAsLong());
        consumer.leadershipChanged();
    }

    @Override
    public void notifyLeaderReady() {
        consumer.leadershipChanged();
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto failed) {
        consumer.failed("write of the log", cause);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean all) {
        consumer.failed("the Raft server was shut down", new IOException(all ? "server closed" : "election failed"));
    }

    @Override
    public void close() {
        consumer.failed("the Raft server closed", new IOException("division closed"));
    }
}
