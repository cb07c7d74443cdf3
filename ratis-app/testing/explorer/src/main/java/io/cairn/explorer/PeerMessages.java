package io.cairn.explorer;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.transport.RpcMethod;
import io.cairn.protocol.PeerRequest;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;

/** Reads what the explorer needs to know from the messages of the peer protocol. */
final class PeerMessages {
    private PeerMessages() {}

    /** Returns the member id of the sender. */
    static long sender(RpcMethod method, byte[] request) throws IOException {
        return switch (method) {
            case PING -> throw new IOException("a ping does not name its sender");
            case CALL, QUICK_CALL -> PeerRequest.parseFrom(request).getSender();
            case APPEND_ENTRIES, HEARTBEAT ->
                sender(AppendEntriesRequestProto.parseFrom(request).getServerRequest());
            case REQUEST_VOTE ->
                sender(RequestVoteRequestProto.parseFrom(request).getServerRequest());
            case INSTALL_SNAPSHOT ->
                sender(InstallSnapshotRequestProto.parseFrom(request).getServerRequest());
            case START_ELECTION ->
                sender(StartLeaderElectionRequestProto.parseFrom(request).getServerRequest());
        };
    }

    private static long sender(RaftRpcRequestProto header) {
        return RaftIds.id(RaftPeerId.valueOf(header.getRequestorId()));
    }

    static ObservedRaftLog.Append append(String leader, byte[] bytes) throws IOException {
        AppendEntriesRequestProto request = AppendEntriesRequestProto.parseFrom(bytes);
        TermIndexProto previous = request.getPreviousLog();
        return new ObservedRaftLog.Append(
                leader,
                request.getLeaderTerm(),
                request.hasPreviousLog() ? RaftIds.entryId(previous.getTerm(), previous.getIndex()) : EntryId.START,
                request.getEntriesList().stream().map(PeerMessages::entry).toList(),
                request.getLeaderCommit() + 1);
    }

    private static ObservedRaftLog.Sent entry(LogEntryProto entry) {
        return new ObservedRaftLog.Sent(
                RaftIds.entryId(entry.getTerm(), entry.getIndex()),
                entry.toByteString().hashCode(),
                entry.hasConfigurationEntry() ? RaftIds.configuration(entry.getConfigurationEntry()) : null);
    }

    static boolean asksForChunk(RpcMethod method, byte[] request) throws IOException {
        return method == RpcMethod.CALL && PeerRequest.parseFrom(request).hasChunk();
    }

    static boolean isAccepted(byte[] appendResponse) {
        try {
            return AppendEntriesReplyProto.parseFrom(appendResponse).getResult()
                    == AppendEntriesReplyProto.AppendResult.SUCCESS;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
