package io.cairn.client;

import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.ResponseHeader;
import io.grpc.BindableService;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** A real gRPC server on loopback that gives every call the same response and counts the calls. */
final class FakeServer extends KVGrpc.KVImplBase implements AutoCloseable {
    private final Server server;
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicInteger cancelled = new AtomicInteger();
    private final @Nullable Status failure;
    private final boolean silent;
    private final int port;

    private FakeServer(int at, @Nullable Status failure, boolean silent, BindableService... more) throws IOException {
        this.failure = failure;
        this.silent = silent;
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", at))
                .addService(this);
        for (BindableService service : more) {
            builder.addService(service);
        }
        this.server = builder.build().start();
        this.port = server.getPort();
    }

    static FakeServer responding(BindableService... more) throws IOException {
        return new FakeServer(0, null, false, more);
    }

    static FakeServer failing(Status failure) throws IOException {
        return new FakeServer(0, failure, false);
    }

    static FakeServer silent() throws IOException {
        return new FakeServer(0, null, true);
    }

    /** Starts a responding server on the port of a stopped server. */
    static FakeServer after(FakeServer gone) throws IOException {
        return new FakeServer(gone.port, null, false);
    }

    /** An endpoint where nothing listens. */
    static String nobody() throws IOException {
        FakeServer peer = responding();
        peer.close();
        return peer.endpoint();
    }

    String endpoint() {
        return "127.0.0.1:" + port;
    }

    int calls() {
        return calls.get();
    }

    /** The number of unanswered calls that clients have cancelled. */
    int cancelled() {
        return cancelled.get();
    }

    @Override
    public void put(PutRequest request, StreamObserver<PutResponse> reply) {
        response(
                PutResponse.newBuilder()
                        .setHeader(ResponseHeader.newBuilder().setRevision(2))
                        .build(),
                reply);
    }

    @Override
    public void range(RangeRequest request, StreamObserver<RangeResponse> reply) {
        response(RangeResponse.newBuilder().setCount(7).build(), reply);
    }

    private <T> void response(T response, StreamObserver<T> reply) {
        calls.incrementAndGet();
        if (failure != null) {
            reply.onError(failure.asRuntimeException());
        } else if (silent) {
            ((ServerCallStreamObserver<T>) reply).setOnCancelHandler(cancelled::incrementAndGet);
        } else {
            reply.onNext(response);
            reply.onCompleted();
        }
    }

    /** Drops all connections and stops listening. */
    void stop() {
        server.shutdownNow();
    }

    @Override
    public void close() {
        stop();
    }
}
