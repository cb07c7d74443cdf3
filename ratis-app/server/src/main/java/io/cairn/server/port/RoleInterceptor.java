package io.cairn.server.port;

import com.google.protobuf.ByteString;
import io.cairn.api.batch.BatchGrpc;
import io.cairn.api.channel.StalenessHeader;
import io.cairn.api.error.ApiError;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.api.session.SessionGrpc;
import io.cairn.server.rpc.MaxStaleness;
import io.cairn.server.rpc.PeerInfo;
import io.grpc.Contexts;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Rejects calls that this peer cannot serve in its current role, before reading their message. */
final class RoleInterceptor implements ServerInterceptor {
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * The header with the client's API version. It is read as bytes, because conversion to a string would lose
     * non-ASCII data.
     */
    private static final Metadata.Key<byte[]> CLIENT_API_VERSION =
            InternalMetadata.keyOf("client-api-version", new AsSent());

    /** The methods that a learner serves. The KV service further restricts ranges to serializable ones. */
    private static final Set<String> FOR_LEARNERS = Set.of(
            "etcdserverpb.KV/Range",
            "etcdserverpb.Maintenance/Status",
            "etcdserverpb.Maintenance/Snapshot",
            "etcdserverpb.Auth/Authenticate",
            "cairn.v1.Machine/Query");

    private static final Set<String> READS_OF_KEYS =
            Set.of("etcdserverpb.KV/Range", "etcdserverpb.KV/Txn", "cairn.v1.Machine/Query");

    /** A learner serves these only with a staleness bound. */
    private static final Set<String> READS_OF_LOGS = Set.of("cairn.v1.Log/Read", "cairn.v1.Log/Follow");

    private static final String OWN_SERVICES = "cairn.";
    private static final Set<String> OWN_DATA_SERVICES =
            Set.of(SessionGrpc.SERVICE_NAME, LogGrpc.SERVICE_NAME, MachineGrpc.SERVICE_NAME, BatchGrpc.SERVICE_NAME);

    /** Methods served before the peer has caught up. */
    private static final Set<String> SERVED_EARLY = Set.of("etcdserverpb.Maintenance/Status", "cairn.v1.Admin/Status");

    private final PeerInfo peer;

    private final LeaderLoss leaderLoss;
    private final OpenStreams streams;
    private volatile boolean open;

    RoleInterceptor(PeerInfo peer, LeaderLoss leaderLoss, OpenStreams streams) {
        this.peer = peer;

        this.leaderLoss = leaderLoss;
        this.streams = streams;
    }

    /** Starts admitting calls, once the peer has caught up. */
    void open() {
        open = true;
    }

    /** Closes streams and waiting calls on shutdown, so that their clients fail over. */
    void endStreams() {
        streams.stop();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ApiError error = check(call.getMethodDescriptor(), headers);
        if (error == null) {
            return MaxStaleness.isPresent(headers) ? bounded(call, headers, next) : start(call, headers, next);
        }
        call.close(error.status(), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    /**
     * Starts a call that has a staleness bound. Staleness bounds apply only to reads of keys and records. Other calls are
     * rejected rather than served without the bound.
     */
    private <Q, R> ServerCall.Listener<Q> bounded(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Duration atMost = MaxStaleness.read(headers);
        String method = call.getMethodDescriptor().getFullMethodName();
        boolean read = READS_OF_KEYS.contains(method) || READS_OF_LOGS.contains(method);
        if (atMost != null && read) {
            return Contexts.interceptCall(
                    MaxStaleness.context(atMost), call, headers, (admitted, same) -> start(admitted, same, next));
        }
        String why = read
                ? " must be a number of milliseconds"
                : " is only for Range and Txn, for Query, and for Read and Follow";
        call.close(
                Status.INVALID_ARGUMENT.withDescription("cairn: " + StalenessHeader.KEY.name() + why), new Metadata());
        return new ServerCall.Listener<>() {};
    }

    private <Q, R> ServerCall.Listener<Q> start(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return OpenStreams.isStream(call.getMethodDescriptor())
                ? streams.start(call, headers, next, needsLeader(headers))
                : next.startCall(call, headers);
    }

    private static boolean isForLearners(MethodDescriptor<?, ?> called, Metadata headers) {
        String method = called.getFullMethodName();
        return FOR_LEARNERS.contains(method)
                || isAdministration(called)
                || (READS_OF_LOGS.contains(method) && MaxStaleness.isPresent(headers));
    }

    private @Nullable ApiError check(MethodDescriptor<?, ?> called, Metadata headers) {
        String method = called.getFullMethodName();
        if (!open && !SERVED_EARLY.contains(method)) {
            return ApiError.NOT_READY;
        }
        if (peer.isReadReplica() && !isForLearners(called, headers)) {
            return ApiError.LEARNER;
        }
        byte[] version = first(headers, CLIENT_API_VERSION);
        if (version != null && !ByteString.copyFrom(version).isValidUtf8()) {
            return ApiError.CLIENT_API_VERSION;
        }
        return needsLeader(headers) && !hasLeader(called) ? ApiError.NO_LEADER : null;
    }

    private static boolean isAdministration(MethodDescriptor<?, ?> called) {
        return called.getFullMethodName().startsWith(OWN_SERVICES)
                && !OWN_DATA_SERVICES.contains(called.getServiceName());
    }

    /**
     * Returns whether the call's requirement of a leader is met. The check is more lenient for streams, because etcd
     * clients treat a rejected watch as permanently ended.
     */
    private boolean hasLeader(MethodDescriptor<?, ?> called) {
        return called.getType() == MethodType.BIDI_STREAMING ? !leaderLoss.isLost() : peer.leaderId() != 0;
    }

    private static boolean needsLeader(Metadata headers) {
        return "true".equals(first(headers, HAS_LEADER));
    }

    /**
     * Returns the first value of a header, or null. etcd uses the first of several values, whereas {@link Metadata#get}
     * takes the last.
     */
    static <T> @Nullable T first(Metadata headers, Metadata.Key<T> key) {
        Iterable<T> all = headers.getAll(key);
        return all == null ? null : all.iterator().next();
    }

    private static final class AsSent implements InternalMetadata.TrustedAsciiMarshaller<byte[]> {
        @Override
        public byte[] toAsciiString(byte[] value) {
            return value;
        }

        @Override
        public byte[] parseAsciiString(byte[] sent) {
            return sent;
        }
    }
}
