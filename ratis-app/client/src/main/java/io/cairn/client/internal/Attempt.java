package io.cairn.client.internal;

import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** One request to one endpoint, without retries. Knows whether the request was ever sent. */
final class Attempt<Q, A> extends ClientCall.Listener<A> {
    private final ClientCall<Q, A> call;
    private final BiConsumer<Attempt<Q, A>, Status> whenDone;
    private volatile boolean sent;
    private @Nullable A response;

    /**
     * @param whenDone a callback that is called once: on a network thread or, if the call fails at once, on the
     *     caller's thread
     */
    Attempt(
            Channel channel,
            MethodDescriptor<Q, A> method,
            long timeoutNanos,
            BiConsumer<Attempt<Q, A>, Status> whenDone) {
        this.whenDone = whenDone;
        CallOptions options = CallOptions.DEFAULT
                .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(new SendTracer());
        this.call = channel.newCall(method, options);
    }

    /** Sends the request. The headers must not be used again. */
    void send(Q request, Metadata headers) {
        call.start(this, headers);
        // Requests two messages, so that gRPC notices a broken server that sends more than one.
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
    }

    void cancel() {
        call.cancel("cancelled by the caller", null);
    }

    /** Whether the request may have reached a server. */
    boolean sent() {
        return sent;
    }

    @Nullable
    A response() {
        return response;
    }

    @Override
    public void onMessage(A message) {
        response = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        whenDone.accept(this, Errors.refined(status, trailers));
    }

    private final class SendTracer extends ClientStreamTracer.Factory {
        @Override
        public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
            return new ClientStreamTracer() {
                @Override
                public void streamCreated(Attributes transport, Metadata headers) {
                    sent = true;
                }
            };
        }
    }
}
