package io.cairn.consensus.ratis;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.transport.RpcMethod;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;

/**
 * A request that impersonates a leader and notifies a follower that the entries it needs have been purged.
 *
 * @param first the oldest entry that the leader has
 */
record ForgedInstall(long clusterId, long term, long leader, long follower, long first) {
    /** Sends the request and waits for the follower's result. */
    InstallSnapshotResult askedAt(int port) throws Exception {
        return InstallSnapshotReplyProto.parseFrom(ScriptedPeer.send(port, RpcMethod.INSTALL_SNAPSHOT, request()))
                .getResult();
    }

    InstallSnapshotRequestProto request() {
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftIds.peerId(leader).toByteString())
                        .setReplyId(RaftIds.peerId(follower).toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RaftIds.groupId(clusterId).toByteString())))
                .setLeaderTerm(term)
                .setNotification(NotificationProto.newBuilder()
                        .setFirstAvailableTermIndex(
                                TermIndexProto.newBuilder().setTerm(1).setIndex(first - 1)))
                .build();
    }
}
