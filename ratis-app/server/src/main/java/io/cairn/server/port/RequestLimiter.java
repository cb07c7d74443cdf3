package io.cairn.server.port;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.Spool;
import io.cairn.server.rpc.Failures;
import io.cairn.server.rpc.RequestLimits;
import io.cairn.server.rpc.SpooledStream;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.InternalServerInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;

/**
 * The outermost layer of every service. It sees messages before they are parsed, and so can respond as etcd does when
 * one is too long or malformed, where grpc-java would return "Application error processing RPC". It also catches
 * anything a handler throws: the client gets a status and the event loop survives.
 */
record RequestLimiter(int messageBytes, Failures failures) {

    /**
     * Wraps a service in a limiter. Also charges each method's calls to the budgets, and lets the method respond with a
     * {@link Spool}.
     */
    static ServerServiceDefinition around(
            ServerServiceDefinition service, RequestLimits limits, PortBudgets budgets, Failures failures) {
        RequestLimiter limiter = new RequestLimiter(limits.messageBytes(), failures);
        ServerServiceDefinition.Builder limited =
                ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
        service.getMethods().forEach(method -> limited.addMethod(limiter.around(method, budgets)));
        return limited.build();
    }

    private <Q, R> ServerMethodDefinition<InputStream, InputStream> around(
            ServerMethodDefinition<Q, R> method, PortBudgets budgets) {
        MethodDescriptor<Q, R> parsed = method.getMethodDescriptor();
        MethodDescriptor<Q, R> spoolable = parsed.toBuilder()
                .setRequestMarshaller(AppendParser.orDefault(parsed))
                .setResponseMarshaller(new Spoolable<>(parsed.getResponseMarshaller()))
                .build();
        MethodDescriptor<InputStream, InputStream> encoded =
                parsed.toBuilder(new Unparsed(), new Unparsed()).build();
        ServerCallHandler<InputStream, InputStream> handler = InternalServerInterceptors.wrapMethod(
                        ServerMethodDefinition.create(spoolable, method.getServerCallHandler()), encoded)
                .getServerCallHandler();
        return ServerMethodDefinition.create(
                encoded, new CallBudget(parsed, (call, headers) -> start(call, headers, handler), budgets));
    }

    private <Q, R> ServerCall.Listener<Q> start(ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        try {
            return new CheckedListener<>(next.startCall(call, headers), call);
        } catch (RuntimeException | Error e) {
            close(call, failures.toStatus(e).getStatus());
            return new ServerCall.Listener<>() {};
        }
    }

    private static void close(ServerCall<?, ?> call, Status status) {
        try {
            call.close(status, new Metadata());
        } catch (IllegalStateException closed) {
            return;
        }
    }

    private final class CheckedListener<Q> extends SimpleForwardingServerCallListener<Q> {
        private final ServerCall<Q, ?> call;
        private boolean rejected;

        private CheckedListener(ServerCall.Listener<Q> delegate, ServerCall<Q, ?> call) {
            super(delegate);
            this.call = call;
        }

        @Override
        public void onMessage(Q message) {
            int bytes = length(message);
            if (bytes > messageBytes) {
                String text = "grpc: received message larger than max (" + bytes + " vs. " + messageBytes + ")";
                reject(Status.RESOURCE_EXHAUSTED.withDescription(text));
                return;
            }
            try {
                super.onMessage(message);
            } catch (RuntimeException | Error e) {
                reject(
                        e.getCause() instanceof InvalidProtocolBufferException malformed
                                ? Status.INTERNAL.withDescription(
                                        "grpc: error unmarshalling request: " + malformed.getMessage())
                                : failures.toStatus(e).getStatus());
            }
        }

        @Override
        public void onHalfClose() {
            if (rejected) {
                return;
            }
            try {
                super.onHalfClose();
            } catch (RuntimeException | Error e) {
                reject(failures.toStatus(e).getStatus());
            }
        }

        private void reject(Status status) {
            rejected = true;
            close(call, status);
        }

        private static int length(Object message) {
            try {
                return message instanceof InputStream stream ? stream.available() : 0;
            } catch (IOException e) {
                return 0;
            }
        }
    }

    /** A marshaller that accepts a spool with the encoded message in place of the message. */
    private record Spoolable<R>(MethodDescriptor.Marshaller<R> messages) implements MethodDescriptor.Marshaller<R> {
        @Override
        public InputStream stream(R message) {
            return message instanceof Spool spool ? SpooledStream.of(spool) : messages.stream(message);
        }

        @Override
        public R parse(InputStream message) {
            return messages.parse(message);
        }
    }

    /** Passes message bytes through; services parse them with their own marshaller. */
    private static final class Unparsed implements MethodDescriptor.Marshaller<InputStream> {
        @Override
        public InputStream stream(InputStream message) {
            return message;
        }

        @Override
        public InputStream parse(InputStream message) {
            return message;
        }
    }
}
