package io.cairn.server.port;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.cairn.consensus.metrics.BucketTimer;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.server.etcd.kv.SessionService;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Counts and times calls under etcd's gRPC metric names. This class is a tracer rather than an interceptor, so that it
 * also sees calls that the client cancels or the transport rejects. Only methods that are served are counted, since
 * clients can make up any number of others.
 */
final class CallCounts extends ServerStreamTracer.Factory {
    private static final ServerStreamTracer NOTHING = new ServerStreamTracer() {};

    /**
     * The methods whose series exist from the start, so that the dashboard has data and a rate includes the first error.
     * The other series are created when they are first used, because a scrape would otherwise have 3,000 of them.
     */
    private static final List<String> ALWAYS_EXPORTED =
            List.of("etcdserverpb.KV/Range", "etcdserverpb.KV/Put", "etcdserverpb.KV/Txn");

    private final MetricRegistry registry;
    private final Counter received;
    private final Counter sent;
    private final Counter batched;
    private final Map<String, ServerMethodDefinition<?, ?>> served = new HashMap<>();

    /** The methods that have series, by their own names and by the names under which they are counted. */
    private final Map<String, Method> counted = new ConcurrentHashMap<>();

    CallCounts(MetricRegistry registry, Iterable<ServerServiceDefinition> services) {
        this.registry = registry;
        this.received = registry.counter(MetricFamily.ETCD_NETWORK_CLIENT_GRPC_RECEIVED_BYTES_TOTAL.series());
        this.sent = registry.counter(MetricFamily.ETCD_NETWORK_CLIENT_GRPC_SENT_BYTES_TOTAL.series());
        this.batched = registry.counter(MetricFamily.BATCHED_REQUESTS_TOTAL.series());
        for (ServerServiceDefinition service : services) {
            for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
                add(method);
            }
        }
        ALWAYS_EXPORTED.stream()
                .filter(served::containsKey)
                .map(this::method)
                .forEach(method -> Stream.of(Status.Code.values()).forEach(method::handled));
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String fullMethodName, Metadata headers) {
        if (!served.containsKey(fullMethodName)) {
            // Each request of a call stream is counted as a separate call.
            return CallStreamHandlers.isCallStream(fullMethodName) ? new Traffic() : NOTHING;
        }
        Method method = method(fullMethodName);
        method.started.inc();
        return new Call(method);
    }

    /** Counts a request of a batch as a call of a served method. */
    void add(String fullMethodName, Status.Code code, long nanos) {
        Method method = method(fullMethodName);
        method.started.inc();
        method.ended(code, nanos);
        batched.inc();
    }

    private void add(ServerMethodDefinition<?, ?> method) {
        String full = method.getMethodDescriptor().getFullMethodName();
        if (!CallStreamHandlers.isCallStream(full)) {
            served.put(full, method);
        }
    }

    /**
     * Returns the series of a served method. The exactly-once writes of {@link SessionService} are counted under the names
     * of the equivalent etcd methods, so that dashboards see every put.
     */
    private Method method(String full) {
        Method known = counted.get(full);
        if (known == null) {
            known = counted.computeIfAbsent(
                    SessionService.etcdName(full), name -> register(name, Objects.requireNonNull(served.get(full))));
            counted.put(full, known);
        }
        return known;
    }

    private Method register(String full, ServerMethodDefinition<?, ?> method) {
        int slash = full.lastIndexOf('/');
        String[] labels = {
            type(method.getMethodDescriptor().getType()), full.substring(0, slash), full.substring(slash + 1)
        };
        Counter started = registry.counter(MetricFamily.GRPC_SERVER_STARTED_TOTAL.series(labels));
        BucketTimer handling = BucketTimer.forCalls();
        if (method.getMethodDescriptor().getType() == MethodType.UNARY) {
            registry.register(MetricFamily.GRPC_SERVER_HANDLING_SECONDS.series(labels), handling);
        }
        return new Method(labels, started, handling);
    }

    private static String type(MethodType type) {
        return switch (type) {
            case BIDI_STREAMING -> "bidi_stream";
            case SERVER_STREAMING -> "server_stream";
            case CLIENT_STREAMING -> "client_stream";
            case UNARY, UNKNOWN -> "unary";
        };
    }

    /** etcd uses Go's status code names: CANCELLED is Canceled there, NOT_FOUND is NotFound. */
    private static String goName(Status.Code code) {
        if (code == Status.Code.OK) {
            return "OK";
        }
        if (code == Status.Code.CANCELLED) {
            return "Canceled";
        }
        StringBuilder name = new StringBuilder();
        for (String word : code.name().split("_")) {
            name.append(word.charAt(0)).append(word.substring(1).toLowerCase(Locale.ROOT));
        }
        return name.toString();
    }

    private final class Method {
        private final Counter started;
        /**
         * The durations of the method's calls. They are not exported for streaming methods, because the client decides
         * how long a stream lasts.
         */
        private final BucketTimer handling;

        private final String[] labels;
        private final Map<Status.Code, Counter> handled = new ConcurrentHashMap<>();

        private Method(String[] labels, Counter started, BucketTimer handling) {
            this.labels = labels;
            this.started = started;
            this.handling = handling;
        }

        private void ended(Status.Code code, long nanos) {
            handling.update(nanos, TimeUnit.NANOSECONDS);
            handled(code).inc();
        }

        private Counter handled(Status.Code code) {
            return handled.computeIfAbsent(code, this::register);
        }

        private Counter register(Status.Code code) {
            String[] all = Arrays.copyOf(labels, labels.length + 1);
            all[labels.length] = goName(code);
            return registry.counter(MetricFamily.GRPC_SERVER_HANDLED_TOTAL.series(all));
        }
    }

    private class Traffic extends ServerStreamTracer {
        @Override
        public void inboundUncompressedSize(long bytes) {
            received.inc(bytes);
        }

        @Override
        public void outboundUncompressedSize(long bytes) {
            sent.inc(bytes);
        }
    }

    private final class Call extends Traffic {
        private final Method method;
        private final long since = System.nanoTime();

        private Call(Method method) {
            this.method = method;
        }

        @Override
        public void streamClosed(Status status) {
            method.ended(status.getCode(), System.nanoTime() - since);
        }
    }
}
