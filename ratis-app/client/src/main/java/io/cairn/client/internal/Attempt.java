package io.cairn.client.internal;

import io.cairn.common.concurrent.Delays;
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

/** One request to one endpoint, without retries. Tracks whether the request was sent. */
final class Attempt<Q, A> extends ClientCall.Listener<A> {
    private final Channel channel;
    private final MethodDescriptor<Q, A> method;
    private final CallOptions options;
    private final BiConsumer<Attempt<Q, A>, Status> whenDone;
    private volatile @Nullable ClientCall<Q, A> running;
    private volatile boolean sent;
    private volatile boolean abandoned;
    private @Nullable A response;

    /**
     * @param whenDone a callback that is called once: on a network thread or, if the call fails immediately, on the
     *     caller's thread
     */
    Attempt(
            Channel channel,
            MethodDescriptor<Q, A> method,
            long timeoutNanos,
            BiConsumer<Attempt<Q, A>, Status> whenDone) {
        this.whenDone = whenDone;
        this.channel = channel;
        this.method = method;
        this.options = CallOptions.DEFAULT
                .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                .withStreamTracerFactory(new SendTracer());
    }

    /**
     * Sends the request. The headers must not be used again.
     *
     * @param pipelined see {@link CallStreams#PIPELINED}
     */
    void send(Q request, Metadata headers, boolean pipelined) {
        CallOptions joining = options.withOption(CallStreams.ON_JOIN, () -> sent = true);
        ClientCall<Q, A> call =
                channel.newCall(method, pipelined ? joining.withOption(CallStreams.PIPELINED, true) : joining);
        call.start(this, headers);
        // Requests two messages, so that gRPC notices a broken server that sends more than one.
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
        running = call;
    }

    /** Cancels the call. Has no effect until {@link #send} has returned. */
    void cancel() {
        ClientCall<Q, A> call = running;
        if (call != null) {
            call.cancel("cancelled by the caller", null);
        }
    }

    /** Fails this attempt as timed out if its request is still waiting for a connection after this long. */
    void abandonUnlessSentWithin(long nanos) {
        if (sent) {
            return;
        }
        Delays.after(nanos, TimeUnit.NANOSECONDS).execute(() -> {
            if (!sent) {
                abandoned = true;
                cancel();
            }
        });
    }

    /** Returns whether the request may have reached a server. */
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
        boolean timedOut = abandoned && status.getCode() == Status.Code.CANCELLED;
        whenDone.accept(this, timedOut ? Status.DEADLINE_EXCEEDED : Errors.refined(status, trailers));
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
