package io.cairn.testkit;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.etcd.AlarmMember;
import io.cairn.api.etcd.AlarmRequest;
import io.cairn.api.etcd.ClusterGrpc;
import io.cairn.api.etcd.HashKVRequest;
import io.cairn.api.etcd.HashKVResponse;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.Member;
import io.cairn.api.etcd.MemberListRequest;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Raw gRPC stubs for one peer. Never retries, so tests see the original failure. Thread-safe. */
public final class EtcdClient implements AutoCloseable {
    /**
     * The default timeout of a call. It is well above the peer's own 7 s timeout, so that even a slow peer responds
     * before the client gives up.
     */
    public static final Duration CALL_TIMEOUT = Duration.ofSeconds(40);

    private static final int PAGE = 100;
    private static final int MESSAGE_BYTES_MAX = 64 << 20;

    private final ManagedChannel channel;

    public EtcdClient(ServerAddress address) {
        this(address.host(), address.clientPort());
    }

    public EtcdClient(String host, int port) {
        channel = NettyChannelBuilder.forAddress(host, port)
                .usePlaintext()
                .disableRetry()
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .build();
    }

    /**
     * Returns the channel, for stubs of rarely used services. Resets the backoff, so that the channel reconnects to a
     * restarted peer immediately.
     */
    public Channel channel() {
        channel.resetConnectBackoff();
        return channel;
    }

    /**
     * Waits for a connection. This is needed because calls fail fast after a failed connection attempt, such as one
     * before the port was open.
     */
    public void awaitConnected() {
        Await.until("the client is connected", () -> {
            channel.resetConnectBackoff();
            return channel.getState(true) == ConnectivityState.READY;
        });
    }

    public KVGrpc.KVBlockingStub kv() {
        return kv(CALL_TIMEOUT);
    }

    public KVGrpc.KVBlockingStub kv(Duration timeout) {
        return KVGrpc.newBlockingStub(channel()).withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    public AdminGrpc.AdminBlockingStub admin() {
        return AdminGrpc.newBlockingStub(channel()).withDeadlineAfter(Await.LONG.toMillis(), TimeUnit.MILLISECONDS);
    }

    public PutResponse put(String key, String value) {
        return kv().put(request(key, value));
    }

    public static PutRequest request(String key, String value) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }

    /** Returns the current revision, from a linearizable read. */
    public long revision() {
        return kv().range(range("any", false)).getHeader().getRevision();
    }

    /** Reads a key linearizably. Returns null if there is no such key. */
    public @Nullable KeyValue get(String key) {
        return only(kv().range(range(key, false)));
    }

    public static RangeRequest range(String key, boolean serializable) {
        return RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setSerializable(serializable)
                .build();
    }

    public static @Nullable KeyValue only(RangeResponse response) {
        return response.getKvsCount() == 0 ? null : response.getKvs(0);
    }

    /** Linearizably reads all keys with the prefix, in pages that fit a small heap. */
    public List<KeyValue> all(String prefix) {
        List<KeyValue> found = new ArrayList<>();
        RangeRequest.Builder page = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(prefix))
                .setRangeEnd(ByteString.copyFromUtf8(prefix + Character.MAX_VALUE))
                .setLimit(PAGE);
        RangeResponse response;
        do {
            response = kv().range(page.build());
            found.addAll(response.getKvsList());
            if (response.getMore()) {
                ByteString last = response.getKvs(response.getKvsCount() - 1).getKey();
                page.setKey(last.concat(ByteString.copyFrom(new byte[1])));
                page.setRevision(page.getRevision() == 0 ? response.getHeader().getRevision() : page.getRevision());
            }
        } while (response.getMore());
        return found;
    }

    /** Hashes the whole store up to and including this revision. */
    public HashKVResponse hash(long revision) {
        return MaintenanceGrpc.newBlockingStub(channel())
                .withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .hashKV(HashKVRequest.newBuilder().setRevision(revision).build());
    }

    public ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(channel()).withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(channel())
                .withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    public List<AlarmMember> alarms() {
        return maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList();
    }

    /** Lists the members with a linearizable read. */
    public List<Member> members() {
        return cluster()
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build())
                .getMembersList();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
