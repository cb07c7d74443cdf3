package io.cairn.server.port;

import io.cairn.api.log.LogGrpc;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.rpc.RequestIds;
import io.cairn.store.model.ClusterVersion;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.io.InputStream;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Serves the methods that are {@link CallStream}s, and closes their calls when the peer stops. Thread-safe. */
final class CallStreamHandlers {
    /** Maps the full name of each call stream method to that of the unary method that handles its requests. */
    private static final Map<String, String> UNARY_METHODS = Map.of(
            LogGrpc.getAppendStreamMethod().getFullMethodName(),
            LogGrpc.getAppendMethod().getFullMethodName(),
            LogGrpc.getReadStreamMethod().getFullMethodName(),
            LogGrpc.getReadMethod().getFullMethodName(),
            MachineGrpc.getSubmitStreamMethod().getFullMethodName(),
            MachineGrpc.getSubmitMethod().getFullMethodName());

    private final PortBudgets budgets;
    private final Authorization authorization;
    private final Supplier<CallCounts> counts;
    private final IntSupplier clusterVersion;
    private final Set<CallStream> open = ConcurrentHashMap.newKeySet();
    private volatile boolean stopped;

    /** @param counts supplies the call metrics. It is not called before the first call arrives */
    CallStreamHandlers(
            PortBudgets budgets, Authorization authorization, Supplier<CallCounts> counts, IntSupplier clusterVersion) {
        this.clusterVersion = clusterVersion;
        this.authorization = authorization;
        this.budgets = budgets;
        this.counts = counts;
    }

    static boolean isCallStream(String fullMethodName) {
        return UNARY_METHODS.containsKey(fullMethodName);
    }

    /**
     * Returns the service with handlers for its call streams. A call stream bypasses the service's interceptors,
     * which see each of its writes instead. The stream itself only passes authorization, which determines its tenant's
     * share and its deadline.
     *
     * @param encoded the service behind a {@link RequestLimiter}
     * @param parsed the same service without the limiter
     */
    @SuppressWarnings("unchecked") // All methods behind the limiter work on encoded messages.
    ServerServiceDefinition addTo(ServerServiceDefinition encoded, ServerServiceDefinition parsed) {
        ServerServiceDefinition.Builder service =
                ServerServiceDefinition.builder(encoded.getServiceDescriptor().getName());
        for (ServerMethodDefinition<?, ?> any : encoded.getMethods()) {
            var method = (ServerMethodDefinition<InputStream, InputStream>) any;
            String name = method.getMethodDescriptor().getFullMethodName();
            if (isCallStream(name)) {
                var unary =
                        (ServerMethodDefinition<InputStream, InputStream>) encoded.getMethod(UNARY_METHODS.get(name));
                method = method.withServerCallHandler(new CallBudget(
                        parsed.getMethod(name).getMethodDescriptor(),
                        (call, headers) -> authorization.interceptCall(
                                call, headers, (admitted, metadata) -> start(admitted, metadata, unary)),
                        budgets));
            }
            service.addMethod(method);
        }
        return service.build();
    }

    private CallStream start(
            ServerCall<InputStream, InputStream> call,
            Metadata headers,
            ServerMethodDefinition<InputStream, InputStream> unary) {
        boolean pipelined = headers.containsKey(CallStream.PIPELINE)
                && RequestIds.isIn(headers)
                && unary.getMethodDescriptor()
                        .getFullMethodName()
                        .equals(LogGrpc.getAppendMethod().getFullMethodName())
                && clusterVersion.getAsInt() >= ClusterVersion.V1_2;
        CallStream stream = new CallStream(call, headers, unary, pipelined, counts.get(), open::remove);
        open.add(stream);
        stream.start();
        if (stopped) {
            stream.stop();
        }
        return stream;
    }

    /** Closes all current and future streams, each as soon as its running writes have responded. */
    void stop() {
        stopped = true;
        open.forEach(CallStream::stop);
    }
}
