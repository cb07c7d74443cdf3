package io.cairn.server.port;

import com.google.protobuf.MessageLite;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.log.LogGrpc;
import io.cairn.server.budget.Spool;
import io.cairn.server.traffic.RequestedKeys;
import io.cairn.server.traffic.Sample;
import io.cairn.server.traffic.Sample.Sender;
import io.cairn.server.traffic.TrafficMonitor;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Records one {@link Sample} of a unary call when it ends, and one for each message of a stream. */
final class SampledCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final Sender sender;
    private final TrafficMonitor traffic;
    private final boolean stream;
    private final long since = System.nanoTime();

    /**
     * Whether the end of the call has been recorded. It is atomic, because the client may cancel while the handler
     * responds.
     */
    private final AtomicBoolean ended = new AtomicBoolean();

    private volatile List<RequestedKeys> keys = List.of();
    private volatile int receivedBytes;
    private volatile int sentBytes;

    SampledCall(ServerCall<Q, R> call, Sender sender, TrafficMonitor traffic) {
        super(call);
        this.sender = sender;
        this.traffic = traffic;
        this.stream = !call.getMethodDescriptor().getType().serverSendsOneMessage();
    }

    Listener<Q> start(Metadata headers, ServerCallHandler<Q, R> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(this, headers)) {
            @Override
            public void onMessage(Q request) {
                received(request);
                super.onMessage(request);
            }

            @Override
            public void onCancel() {
                end(Status.Code.CANCELLED);
                super.onCancel();
            }
        };
    }

    private void received(Q request) {
        if (getMethodDescriptor().getType().clientSendsOneMessage()) {
            keys = RequestedKeys.of(request);
            receivedBytes = size(request);
        }
        if (stream && traffic.isRecorded()) {
            message(Sample.Kind.STREAM_REQUEST, RequestedKeys.of(request), size(request), 0);
        }
    }

    @Override
    public void sendMessage(R response) {
        if (!stream) {
            sentBytes = size(response);
        } else if (traffic.isRecorded()) {
            message(Sample.Kind.STREAM_RESPONSE, keys, 0, size(response));
        }
        super.sendMessage(response);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        end(status.getCode());
        super.close(status, trailers);
    }

    private void message(Sample.Kind kind, List<RequestedKeys> named, int received, int sent) {
        traffic.add(new Sample(kind, method(), sender, named, Status.Code.OK.name(), received, sent, 0));
    }

    private void end(Status.Code code) {
        if (!stream && ended.compareAndSet(false, true)) {
            long nanos = System.nanoTime() - since;
            traffic.add(
                    new Sample(Sample.Kind.CALL, method(), sender, keys, code.name(), receivedBytes, sentBytes, nanos));
        }
    }

    private String method() {
        return name(getMethodDescriptor());
    }

    static String name(MethodDescriptor<?, ?> method) {
        // "Read" or "List" alone would not show that the method operates on logs.
        String subject = LogGrpc.SERVICE_NAME.equals(method.getServiceName()) ? "Log" : "";
        return subject + method.getBareMethodName();
    }

    private int size(Object message) {
        if (AuthGrpc.SERVICE_NAME.equals(getMethodDescriptor().getServiceName())) {
            // The size would reveal the length of a password.
            return 0;
        }
        if (message instanceof Spool encoded) {
            return (int) Math.min(encoded.size(), Integer.MAX_VALUE);
        }
        return message instanceof MessageLite parsed ? parsed.getSerializedSize() : 0;
    }
}
