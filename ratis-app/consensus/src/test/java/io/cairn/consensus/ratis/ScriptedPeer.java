package io.cairn.consensus.ratis;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.transport.Payload;
import io.cairn.consensus.transport.PeerPort;
import io.cairn.consensus.transport.PeerTransport;
import io.cairn.consensus.transport.RpcMethod;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.IOUtils;
import org.apache.ratis.util.JavaUtils;
import org.jspecify.annotations.Nullable;

/** A peer port whose Raft replies come from a test. Each request has its own thread, so overrides may block. */
class ScriptedPeer implements AutoCloseable {
    private @Nullable PeerPort port;

    /** Sends one request to a local port, then disconnects. */
    static byte[] send(int port, RpcMethod method, MessageLite request) throws IOException {
        try (PeerTransport transport = new PeerTransport("test", null)) {
            return IOUtils.getFromFuture(
                    transport.send("127.0.0.1:" + port, method, Payload.of(request.toByteArray()), Await.LONG),
                    method::name);
        }
    }

    /** Starts listening and returns host:port. */
    final String listen() throws IOException {
        port = new PeerPort(
                new InetSocketAddress("127.0.0.1", 0),
                null,
                () -> (method, request) -> CompletableFuture.supplyAsync(
                        () -> JavaUtils.callAsUnchecked(
                                () -> method == RpcMethod.PING
                                        ? ping()
                                        : respond(method, request).toByteArray(),
                                CompletionException::new),
                        task -> DaemonThreads.start("scripted-peer", task)));
        return "127.0.0.1:" + port.port();
    }

    private MessageLite respond(RpcMethod method, byte[] request) throws Exception {
        return switch (method) {
            case REQUEST_VOTE -> vote(RequestVoteRequestProto.parseFrom(request));
            case APPEND_ENTRIES, HEARTBEAT -> append(AppendEntriesRequestProto.parseFrom(request));
            case INSTALL_SNAPSHOT -> install(InstallSnapshotRequestProto.parseFrom(request));
            default -> throw new IOException("not scripted");
        };
    }

    /** Responds immediately, like a nearby peer. */
    byte[] ping() throws Exception {
        return new byte[0];
    }

    /** Grants the vote. */
    RequestVoteReplyProto vote(RequestVoteRequestProto request) throws Exception {
        RaftRpcRequestProto header = request.getServerRequest();
        return RequestVoteReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(header.getRequestorId())
                        .setReplyId(header.getReplyId())
                        .setRaftGroupId(header.getRaftGroupId())
                        .setSuccess(true))
                .setTerm(request.getCandidateTerm())
                .build();
    }

    AppendEntriesReplyProto append(AppendEntriesRequestProto request) throws Exception {
        throw new IOException("not scripted");
    }

    InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws Exception {
        throw new IOException("not scripted");
    }

    @Override
    public final void close() {
        Objects.requireNonNull(port).close();
    }
}
