package io.cairn.server.port.gateway;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.ClientId;
import io.cairn.server.budget.FairPool;
import io.cairn.server.budget.TenantShares;
import io.cairn.server.port.http.Exchange;
import io.cairn.server.port.http.HttpHandler;
import io.cairn.store.model.Tenant;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves etcd's and Cairn's paths below /v3/ and, for old clients, /v3beta/. Thread-safe. */
public final class Gateway implements HttpHandler, AutoCloseable {
    /** The number of gateway threads. They only convert between JSON and messages, and never block. */
    private static final int THREADS = 4;

    /** The capacity of each task queue. A call has at most one task for its request and one for its responses. */
    private static final int TASKS_MAX = 2 * (OpenCalls.WORKING_MAX + OpenCalls.WAITING_MAX);

    private static final int LARGE_REQUEST_BYTES = 4 << 10;
    private static final String STOPPING = "the server is stopping";

    private final Routes routes = new Routes();
    private final OpenCalls calls = new OpenCalls();
    private final ThreadPoolExecutor threads =
            DaemonThreads.pool("cairn-gateway", THREADS, new ArrayBlockingQueue<>(TASKS_MAX));
    /**
     * Parses large requests one at a time, since the parser's objects can briefly take a hundred times the size of the
     * body.
     */
    private final FairPool largeRequests = new FairPool("cairn-gateway-parse", 1, TASKS_MAX);

    private final FairPool largeResponses = new FairPool("cairn-gateway-print", 1, TASKS_MAX);
    private final ManagedChannel services;
    private final Function<Metadata, Tenant> tenants;

    /**
     * @param services a function that creates the channel to this peer's own services, whose callbacks run on the given
     *     threads
     * @param tenants a function that identifies the caller of a call with these headers; must not block
     */
    public Gateway(Function<Executor, ManagedChannel> services, Function<Metadata, Tenant> tenants) {
        this.tenants = tenants;
        this.services = services.apply(threads);
    }

    @Override
    public Tenant tenant(HttpHeaders headers) {
        return tenants.apply(RequestHeaders.metadata(headers));
    }

    @Override
    public void handle(Exchange exchange) {
        Route route = routes.find(exchange.request().path());
        if (route == null) {
            reject(exchange, 404, Status.NOT_FOUND.withDescription("Not Found"));
            return;
        }
        if (!exchange.request().method().equals(route.httpMethod())) {
            reject(exchange, 501, Status.UNIMPLEMENTED.withDescription("Method Not Allowed"));
            return;
        }
        ClientId client = new ClientId.Connection(exchange.client());
        GatewayCall call =
                new GatewayCall(exchange, route, task -> largeResponses.execute(client, task), calls::remove);
        if (!calls.add(call)) {
            reject(exchange, 429, Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: too many requests"));
            return;
        }
        // The body stops counting against the memory budget when the connection closes, so the queued task must then
        // drop its reference to the body.
        AtomicReference<@Nullable GatewayCall> queued = new AtomicReference<>(call);
        exchange.whenDisconnected(() -> {
            call.cancel("the client disconnected");
            if (queued.getAndSet(null) != null) {
                calls.remove(call);
            }
        });
        Runnable start = () -> Optional.ofNullable(queued.getAndSet(null)).ifPresent(next -> next.start(services));
        try {
            if (exchange.request().body().length > LARGE_REQUEST_BYTES) {
                largeRequests.execute(client, start);
            } else {
                threads.execute(start);
            }
        } catch (RejectedExecutionException stopping) {
            calls.remove(call);
            reject(exchange, 503, Status.UNAVAILABLE.withDescription(STOPPING));
        }
    }

    private static void reject(Exchange exchange, int httpStatus, Status status) {
        exchange.send(httpStatus, GatewayCall.JSON, ProtoJson.error(status).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the number of admitted calls, including streams. */
    int callsInProgress() {
        return calls.size();
    }

    /** Cancels the streams, which would otherwise stay open indefinitely. Call it before the services stop. */
    public void endStreams() {
        calls.cancelStreams(STOPPING);
    }

    /** Cancels the remaining calls. Call it when the services have stopped. */
    @Override
    public void close() {
        calls.cancelAll(STOPPING);
        services.shutdown();
        threads.shutdown();
        largeRequests.stop();
        largeResponses.stop();
    }

    /** A bounded set of in-flight calls. */
    static final class OpenCalls {
        /**
         * The maximum number of concurrent calls, not counting those that may wait indefinitely. Each call may hold a
         * large body and a large response.
         */
        static final int WORKING_MAX = 1024;

        /**
         * The maximum number of concurrent calls that may wait indefinitely, such as watches and locks. Each holds a
         * connection and little else. They are counted separately, so that they cannot crowd out reads and writes.
         */
        static final int WAITING_MAX = 16 * 1024;

        private final Set<GatewayCall> working = ConcurrentHashMap.newKeySet();
        private final Set<GatewayCall> waiting = ConcurrentHashMap.newKeySet();

        private final TenantShares workingShares = new TenantShares(WORKING_MAX);
        private final TenantShares waitingShares = new TenantShares(WAITING_MAX);

        /**
         * Admits a call. Returns false if the limit is reached, or if the caller has used up its share of the limit.
         */
        boolean add(GatewayCall call) {
            return shares(call).tryAcquire(call.tenant(), 1) && calls(call).add(call);
        }

        void remove(GatewayCall call) {
            if (calls(call).remove(call)) {
                shares(call).release(call.tenant(), 1);
            }
        }

        private Set<GatewayCall> calls(GatewayCall call) {
            return call.waits() ? waiting : working;
        }

        private TenantShares shares(GatewayCall call) {
            return call.waits() ? waitingShares : workingShares;
        }

        int size() {
            return working.size() + waiting.size();
        }

        void cancelAll(String why) {
            working.forEach(call -> call.cancel(why));
            waiting.forEach(call -> call.cancel(why));
        }

        void cancelStreams(String why) {
            waiting.stream().filter(GatewayCall::isStream).forEach(call -> call.cancel(why));
        }
    }
}
