package io.cairn.server.port;

import com.google.protobuf.MessageLite;
import io.cairn.api.batch.BatchGrpc;
import io.cairn.api.batch.BatchParts;
import io.cairn.api.batch.BatchRequest;
import io.cairn.api.batch.BatchResponse;
import io.cairn.api.batch.BatchedRequest;
import io.cairn.api.batch.BatchedResult;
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
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.function.Supplier;

/**
 * Reports each request of a batch to the call metrics and to {@link TrafficMonitor}, as if it had been a call of its
 * own. Runs after {@link Authorization}, which identifies the user.
 *
 * @param counts supplies the call metrics. It is not called before the first call arrives
 */
record BatchInterceptor(Supplier<CallCounts> counts, TrafficMonitor traffic) implements ServerInterceptor {
    static boolean isBatch(MethodDescriptor<?, ?> method) {
        return BatchGrpc.SERVICE_NAME.equals(method.getServiceName());
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return isBatch(call.getMethodDescriptor())
                ? new Reported<>(call, TrafficInterceptor.sender(call, headers)).start(headers, next)
                : next.startCall(call, headers);
    }

    private final class Reported<Q, R> extends SimpleForwardingServerCall<Q, R> {
        private final Sender sender;
        private final long since = System.nanoTime();
        private volatile BatchRequest batch = BatchRequest.getDefaultInstance();

        Reported(ServerCall<Q, R> call, Sender sender) {
            super(call);
            this.sender = sender;
        }

        Listener<Q> start(Metadata headers, ServerCallHandler<Q, R> next) {
            return new SimpleForwardingServerCallListener<>(next.startCall(this, headers)) {
                @Override
                public void onMessage(Q request) {
                    batch = (BatchRequest) request;
                    super.onMessage(request);
                }
            };
        }

        @Override
        public void sendMessage(R response) {
            long nanos = System.nanoTime() - since;
            BatchParts.forEach(
                    batch,
                    (BatchResponse) response,
                    (method, request, result) -> report(method, request, result, nanos));
            super.sendMessage(response);
        }

        private void report(MethodDescriptor<?, ?> method, BatchedRequest request, BatchedResult result, long nanos) {
            Status.Code code = BatchParts.code(result);
            MessageLite response = BatchParts.response(result);
            counts.get().add(method.getFullMethodName(), code, nanos);
            traffic.authors().record(sender, response);
            if (traffic.isRecorded()) {
                MessageLite own = BatchParts.request(request);
                traffic.add(new Sample(
                        Sample.Kind.CALL,
                        SampledCall.name(method),
                        sender,
                        RequestedKeys.of(own),
                        code.name(),
                        own.getSerializedSize(),
                        response.getSerializedSize(),
                        nanos));
            }
        }
    }
}
