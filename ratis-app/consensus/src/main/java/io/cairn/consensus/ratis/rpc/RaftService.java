package io.cairn.consensus.ratis.rpc;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.ratis.workaround.LeaderExitDetector;
import io.cairn.consensus.ratis.workaround.RaftCallGuard;
import io.cairn.consensus.transport.PeerHandler;
import io.cairn.consensus.transport.PeerPort;
import io.cairn.consensus.transport.RpcMethod;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches the requests that arrive at the peer port. Quick calls run on the port's thread, because a thread switch
 * costs more than they do. Cairn's other calls may block, and run on a worker. Thread-safe.
 */
public final class RaftService {
    /**
     * The maximum number of workers, beyond which requests fail. Healthy peers need far fewer, so it is reached only
     * while the disk hangs.
     */
    private static final int WORKERS_MAX = 256;

    private static final long WORKER_IDLE_SECONDS = 5;

    /**
     * The request size from which the parsed entries share the request's buffer. The entries of a smaller request are
     * copied, because they would otherwise keep the request's header alive in the Raft log's cache.
     */
    private static final int SHARED_REQUEST_BYTES_MIN = 16 << 10;

    private final RaftCallGuard guard;
    private final PeerHandler calls;
    private final LeaderExitDetector deadLeader;
    private final Consumer<RaftPeerProto> announcedLeader;
    private final PeerTraffic traffic;
    private final ExecutorService workers = new ThreadPoolExecutor(
            0,
            WORKERS_MAX,
            WORKER_IDLE_SECONDS,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            DaemonThreads.named("peer-worker"));

    /** @param announcedLeader receives the id and the address that a leader includes when this peer lags */
    public RaftService(
            RaftCallGuard guard,
            PeerHandler calls,
            LeaderExitDetector deadLeader,
            Consumer<RaftPeerProto> announcedLeader,
            PeerTraffic traffic) {
        this.guard = guard;
        this.calls = calls;
        this.deadLeader = deadLeader;
        this.announcedLeader = announcedLeader;
        this.traffic = traffic;
    }

    PeerPort.Responder newResponder() {
        return new Inbound();
    }

    private final class Inbound implements PeerPort.Responder {
        /** The peer that has sent appends on this connection, if any. */
        private @Nullable RaftPeerId leader;

        @Override
        public CompletableFuture<byte[]> respond(RpcMethod method, byte[] request) throws IOException {
            return switch (method) {
                case PING -> CompletableFuture.completedFuture(request);
                case QUICK_CALL -> calls.handle(request);
                case CALL ->
                    CompletableFuture.supplyAsync(() -> calls.handle(request), workers)
                            .thenCompose(response -> response);
                case APPEND_ENTRIES -> encoded(guard.appendEntries(fromLeader(request)));
                case HEARTBEAT -> encoded(guard.heartbeat(fromLeader(request)));
                case REQUEST_VOTE -> encoded(guard.requestVote(parse(RequestVoteRequestProto.parser(), request)));
                case INSTALL_SNAPSHOT ->
                    encoded(guard.installSnapshot(parse(InstallSnapshotRequestProto.parser(), request)));
                case START_ELECTION ->
                    encoded(guard.startElection(parse(StartLeaderElectionRequestProto.parser(), request)));
            };
        }

        private AppendEntriesRequestProto fromLeader(byte[] bytes) throws IOException {
            AppendEntriesRequestProto request = parse(AppendEntriesRequestProto.parser(), bytes);
            if (leader == null) {
                leader = RaftPeerId.valueOf(request.getServerRequest().getRequestorId());
            }
            if (request.getCommitInfosCount() > 0) {
                announcedLeader.accept(request.getCommitInfos(0).getServer());
            }
            return request;
        }

        @Override
        public void disconnected() {
            if (leader != null) {
                deadLeader.disconnected(leader);
            }
        }
    }

    private <Q> Q parse(Parser<Q> parser, byte[] request) throws IOException {
        CodedInputStream in =
                UnsafeByteOperations.unsafeWrap(traffic.received(request)).newCodedInput();
        in.enableAliasing(request.length >= SHARED_REQUEST_BYTES_MIN);
        return parser.parseFrom(in);
    }

    private CompletableFuture<byte[]> encoded(CompletableFuture<? extends MessageLite> reply) {
        return reply.thenApply(message -> {
            traffic.sent(message.getSerializedSize());
            return message.toByteArray();
        });
    }

    void close() {
        workers.shutdown();
    }
}
