package io.cairn.consensus.ratis;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.transport.RpcMethod;
import java.io.IOException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;

/**
 * A heartbeat that impersonates the leader and sends a commit index to a follower.
 *
 * @param commit the leader's commit index
 */
public record ForgedHeartbeat(long clusterId, long term, long leader, long follower, long commit) {
    /** Sends the heartbeat, waits for the reply, and returns whether the follower accepted it. */
    public boolean heardAt(int port) throws Exception {
        return isTaken(request(), port);
    }

    /** Sends the request, waits for the reply, and returns whether the follower accepted it. */
    static boolean isTaken(AppendEntriesRequestProto append, int port) throws Exception {
        RpcMethod method = append.getEntriesCount() == 0 ? RpcMethod.HEARTBEAT : RpcMethod.APPEND_ENTRIES;
        try {
            return AppendEntriesReplyProto.parseFrom(ScriptedPeer.send(port, method, append))
                            .getResult()
                    == AppendResult.SUCCESS;
        } catch (IOException refused) {
            return false;
        }
    }

    AppendEntriesRequestProto request() {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftIds.peerId(leader).toByteString())
                        .setReplyId(RaftIds.peerId(follower).toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RaftIds.groupId(clusterId).toByteString())))
                .setLeaderTerm(term)
                .addCommitInfos(CommitInfoProto.newBuilder()
                        .setServer(RaftPeerProto.newBuilder()
                                .setId(RaftIds.peerId(leader).toByteString()))
                        .setCommitIndex(commit - 1))
                .build();
    }
}
