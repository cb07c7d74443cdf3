package io.cairn.conformance;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.testkit.Await;
import io.cairn.testkit.ServerAddress;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The client port of one server. Never retries, so tests see every response as sent. */
final class ComparedServer implements AutoCloseable {
    /** Longer than the server's own 7 s timeout, so that the server's response comes first. */
    static final Duration CALL_TIMEOUT = Duration.ofSeconds(40);

    private static final int MESSAGE_BYTES_MAX = 64 << 20;

    private final String name;
    private final ServerAddress address;
    private final ManagedChannel channel;

    ComparedServer(String name, ServerAddress address) {
        this.name = name;
        this.address = address;
        this.channel = NettyChannelBuilder.forAddress(address.host(), address.clientPort())
                .usePlaintext()
                .disableRetry()
                .directExecutor()
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .build();
    }

    String name() {
        return name;
    }

    /** The address in host:port form, for command-line tools. */
    String address() {
        return address.host() + ":" + address.clientPort();
    }

    ManagedChannel channel() {
        return channel;
    }

    /** Never completes exceptionally: errors are returned as results. */
    CompletableFuture<RpcResult> callAsync(Message request) {
        CompletableFuture<RpcResult> result = new CompletableFuture<>();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        ClientCalls.asyncUnaryCall(
                channel.newCall(Rpc.taking(request).method(), options), request, new StreamObserver<>() {
                    @Override
                    public void onNext(Message response) {
                        result.complete(RpcResult.of(response));
                    }

                    @Override
                    public void onError(Throwable error) {
                        result.complete(RpcResult.of(Status.fromThrowable(error)));
                    }

                    @Override
                    public void onCompleted() {
                        result.complete(RpcResult.of(Status.INTERNAL.withDescription("no response")));
                    }
                });
        return result;
    }

    RpcResult call(Message request) {
        return callAsync(request).join();
    }

    /**
     * Waits until the server serves a linearizable read.
     *
     * @param tail supplies the server's log for the failure message
     */
    void awaitReady(Supplier<String> tail) {
        RangeRequest any =
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("any")).build();
        Await.until(() -> name + " responds; last result: " + call(any) + "\n" + tail.get(), Await.LONG, () -> {
            channel.resetConnectBackoff();
            return call(any).code() == Status.Code.OK;
        });
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
