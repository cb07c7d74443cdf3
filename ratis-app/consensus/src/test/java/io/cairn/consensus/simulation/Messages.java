package io.cairn.consensus.simulation;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TextFormat;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.protocol.ChunkRequest;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.protocol.TermIndex;

/** Describes messages for the trace, which counts entries from 1 as Cairn does; Ratis counts from 0. */
final class Messages {
    private Messages() {}

    static String describe(Object request) {
        if (request instanceof AppendEntriesRequestProto append) {
            return "%s in term %d after %s, commit %d"
                    .formatted(
                            append.getEntriesCount() == 0 ? "heartbeat" : "append " + append.getEntriesCount(),
                            append.getLeaderTerm(),
                            append.hasPreviousLog()
                                    ? RaftIds.entryId(TermIndex.valueOf(append.getPreviousLog()))
                                    : "nothing",
                            append.getLeaderCommit() + 1);
        }
        if (request instanceof InstallSnapshotRequestProto install) {
            return "install in term %d, the log starts at %d"
                    .formatted(
                            install.getLeaderTerm(),
                            install.getNotification()
                                            .getFirstAvailableTermIndex()
                                            .getIndex()
                                    + 1);
        }
        if (request instanceof byte[] bytes) {
            try {
                PeerRequest call = PeerRequest.parseFrom(bytes);
                return call.hasPropose()
                        ? "propose in term " + call.getPropose().getTerm() + " after batch "
                                + call.getPropose().getAfter()
                        : line(call.toBuilder().clearTarget().clearSender());
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        }
        return request instanceof ChunkRequest chunk ? "chunk " + line(chunk) : String.valueOf(request);
    }

    static String describeResponse(Object response) {
        if (response instanceof AppendEntriesReplyProto reply) {
            return "%s in term %d, match %d, next %d, commit %d"
                    .formatted(
                            reply.getResult(),
                            reply.getTerm(),
                            reply.getMatchIndex() + 1,
                            reply.getNextIndex() + 1,
                            reply.getFollowerCommit() + 1);
        }
        if (response instanceof InstallSnapshotReplyProto reply) {
            return reply.getResult() + (reply.hasSnapshotIndex() ? " at " + (reply.getSnapshotIndex() + 1) : "");
        }
        if (response instanceof byte[] bytes) {
            try {
                return "response "
                        + line(PeerResponse.parseFrom(bytes).toBuilder().clearResponder());
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        }
        return String.valueOf(response);
    }

    private static String line(MessageOrBuilder message) {
        return TextFormat.printer()
                .emittingSingleLine(true)
                .printToString(message)
                .strip();
    }
}
