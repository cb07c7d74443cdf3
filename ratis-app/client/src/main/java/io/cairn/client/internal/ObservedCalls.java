package io.cairn.client.internal;

import io.cairn.api.batch.BatchParts;
import io.cairn.api.batch.BatchRequest;
import io.cairn.api.batch.BatchResponse;
import io.cairn.api.session.SessionGrpc;
import io.cairn.client.CallObserver;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Reports a connection's calls to a {@link CallObserver}. A batch is reported as the calls that it replaces. */
record ObservedCalls(CallObserver observer, Executor executor) implements ClientInterceptor {
    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        ClientCall<Q, A> call = next.newCall(method, options);
        return method.getType() == MethodType.UNARY ? new Observed<>(call, name(method)) : call;
    }

    /**
     * Returns the method's name without its package. For example, {@code etcdserverpb.KV/Put} and a put in a session
     * are both {@code KV/Put}.
     */
    private static String name(MethodDescriptor<?, ?> method) {
        if (SessionGrpc.SERVICE_NAME.equals(method.getServiceName()) && method != SessionGrpc.getOpenMethod()) {
            return "KV/" + method.getBareMethodName();
        }
        String full = method.getFullMethodName();
        return full.substring(full.lastIndexOf('.') + 1);
    }

    private final class Observed<Q, A> extends SimpleForwardingClientCall<Q, A> {
        private final String method;
        private volatile @Nullable BatchRequest batch;
        private volatile @Nullable BatchResponse results;

        private Observed(ClientCall<Q, A> call, String method) {
            super(call);
            this.method = method;
        }

        @Override
        public void sendMessage(Q request) {
            if (request instanceof BatchRequest requests) {
                batch = requests;
            }
            super.sendMessage(request);
        }

        private void report(Status status, Duration took) {
            BatchRequest requests = batch;
            BatchResponse response = results;
            if (requests == null) {
                observer.ended(method, status.getCode().name(), took);
            } else if (response != null) {
                BatchParts.forEach(
                        requests,
                        response,
                        (own, request, result) -> observer.ended(
                                name(own), BatchParts.code(result).name(), took));
            } else {
                requests.getRequestsList().stream()
                        .map(BatchParts::method)
                        .filter(Objects::nonNull)
                        .forEach(own ->
                                observer.ended(name(own), status.getCode().name(), took));
            }
        }

        @Override
        public void start(Listener<A> listener, Metadata headers) {
            long began = System.nanoTime();
            super.start(
                    new SimpleForwardingClientCallListener<>(listener) {
                        @Override
                        public void onMessage(A response) {
                            if (response instanceof BatchResponse all) {
                                results = all;
                            }
                            super.onMessage(response);
                        }

                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            Duration took = Duration.ofNanos(System.nanoTime() - began);
                            executor.execute(() -> report(status, took));
                            super.onClose(status, trailers);
                        }
                    },
                    headers);
        }
    }
}
