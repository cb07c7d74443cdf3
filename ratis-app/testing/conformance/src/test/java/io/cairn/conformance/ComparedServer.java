package io.cairn.conformance;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.testkit.Await;
import io.cairn.testkit.Place;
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
    private final Place place;
    private final ManagedChannel channel;

    ComparedServer(String name, Place place) {
        this.name = name;
        this.place = place;
        this.channel = NettyChannelBuilder.forAddress(place.host(), place.clientPort())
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
        return place.host() + ":" + place.clientPort();
    }

    ManagedChannel channel() {
        return channel;
    }

    /** Never completes exceptionally: errors are returned as answers. */
    CompletableFuture<Answer> ask(Message request) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        ClientCalls.asyncUnaryCall(
                channel.newCall(Rpc.taking(request).method(), options), request, new StreamObserver<>() {
                    @Override
                    public void onNext(Message response) {
                        answer.complete(Answer.of(response));
                    }

                    @Override
                    public void onError(Throwable error) {
                        answer.complete(Answer.of(Status.fromThrowable(error)));
                    }

                    @Override
                    public void onCompleted() {
                        answer.complete(Answer.of(Status.INTERNAL.withDescription("no response")));
                    }
                });
        return answer;
    }

    Answer answer(Message request) {
        return ask(request).join();
    }

    /**
     * Waits until the server answers a linearizable read.
     *
     * @param tail supplies the server's log for the failure message
     */
    void awaitAnswer(Supplier<String> tail) {
        RangeRequest any =
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("any")).build();
        Await.until(() -> name + " answers, not " + answer(any) + "\n" + tail.get(), Await.LONG, () -> {
            channel.resetConnectBackoff();
            return answer(any).code() == Status.Code.OK;
        });
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
