package io.cairn.chaos.cluster;

import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.admin.PeerStatusRequest;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Role;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.ClusterGrpc;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.MaintenanceGrpc.MaintenanceBlockingStub;
import io.cairn.api.etcd.StatusRequest;
import io.cairn.api.etcd.StatusResponse;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.log.LogGrpc;
import io.cairn.testkit.ServerAddress;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.netty.channel.ChannelOption;
import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection to one peer, with raw stubs. Never retries, so each response belongs to exactly one request.
 * Thread-safe.
 */
public final class PeerClient implements AutoCloseable {
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);
    private static final int CONNECT_MILLIS = 1_000;
    private static final int MESSAGE_BYTES_MAX = 64 << 20;

    /** The metadata with which etcd clients require a leader. */
    private static final Metadata REQUIRES_LEADER = new Metadata();

    static {
        REQUIRES_LEADER.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
    }

    private final ManagedChannel channel;

    /** Whether the server is etcd, detected by calling an RPC that only Cairn implements. */
    private volatile boolean ofEtcd;

    /** @param tls null for plaintext */
    public PeerClient(ServerAddress address, @Nullable SslContext tls) {
        NettyChannelBuilder builder = NettyChannelBuilder.forAddress(address.host(), address.clientPort());
        // Callbacks only record results, so they can run on the I/O thread.
        channel = (tls == null ? builder.usePlaintext() : builder.sslContext(tls))
                .disableRetry()
                .directExecutor()
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .build();
    }

    /** Returns the channel, for calls that the generated stubs cannot make. */
    public Channel channel() {
        return channel;
    }

    public KVGrpc.KVBlockingStub kv(Duration timeout) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns an asynchronous stub. */
    public KVGrpc.KVStub kvAsync(Duration timeout) {
        return KVGrpc.newStub(channel).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns whether the channel is ready to send. If it is not, starts connecting. */
    public boolean connected() {
        if (channel.getState(true) == ConnectivityState.READY) {
            return true;
        }
        reconnect();
        return false;
    }

    public LeaseGrpc.LeaseBlockingStub leases(Duration timeout) {
        return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    public LogGrpc.LogBlockingStub logs(Duration timeout) {
        return LogGrpc.newBlockingStub(channel).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    public MaintenanceGrpc.MaintenanceBlockingStub maintenance(Duration timeout) {
        return MaintenanceGrpc.newBlockingStub(channel).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    public ClusterGrpc.ClusterBlockingStub cluster(Duration timeout) {
        return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    public AuthGrpc.AuthBlockingStub auth(Duration timeout) {
        return AuthGrpc.newBlockingStub(channel).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    public AdminGrpc.AdminBlockingStub admin(Duration timeout) {
        return AdminGrpc.newBlockingStub(channel).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Returns a stub for watches. Its streams have no deadline, so the caller must close them. */
    public WatchGrpc.WatchStub watches() {
        return WatchGrpc.newStub(channel);
    }

    /** Returns a stub for watches whose streams are closed when the peer has had no leader for a while. */
    public WatchGrpc.WatchStub watchesWithLeader() {
        return watches().withInterceptors(MetadataUtils.newAttachHeadersInterceptor(REQUIRES_LEADER));
    }

    public LeaseGrpc.LeaseStub keepAlives() {
        return LeaseGrpc.newStub(channel);
    }

    /** Returns the peer's status. For etcd, only the fields that etcd reports are set. */
    public PeerStatusResponse status() {
        if (ofEtcd) {
            return EtcdStatus.of(maintenance(STATUS_TIMEOUT));
        }
        try {
            return admin(STATUS_TIMEOUT).status(PeerStatusRequest.getDefaultInstance());
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
                ofEtcd = true;
                return status();
            }
            throw e;
        }
    }

    /** Reconnects immediately, skipping gRPC's backoff. */
    public void reconnect() {
        channel.resetConnectBackoff();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    /**
     * Converts an etcd member's status to a peer status, so that the harness can query an etcd cluster in the same way.
     */
    static final class EtcdStatus {
        private EtcdStatus() {}

        /**
         * Returns the member's status. etcd reports neither its log size nor its fault tolerance, so the fault
         * tolerance assumes three members and is 1 whenever there is a leader.
         */
        static PeerStatusResponse of(MaintenanceBlockingStub member) {
            StatusResponse output = member.status(StatusRequest.getDefaultInstance());
            long self = output.getHeader().getMemberId();
            boolean hasLeader = output.getLeader() != 0;
            return PeerStatusResponse.newBuilder()
                    .setId(self)
                    .setRole(output.getLeader() == self ? Role.LEADER : Role.FOLLOWER)
                    .setLeaderId(output.getLeader())
                    .setTerm(output.getRaftTerm())
                    .setIndex(output.getRaftIndex())
                    .setCommit(output.getRaftIndex())
                    .setApplied(output.getRaftAppliedIndex())
                    .setRevision(output.getHeader().getRevision())
                    .setReady(hasLeader)
                    .setToleratedFailures(hasLeader ? 1 : 0)
                    .build();
        }
    }
}
