package io.cairn.client.internal;

import io.cairn.api.channel.Endpoint;
import io.cairn.api.channel.Tls;
import io.cairn.api.channel.TransportSecurity;
import io.cairn.api.error.ApiError;
import io.cairn.api.health.HealthCheckRequest;
import io.cairn.api.health.HealthGrpc;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.CallObserver;
import io.cairn.client.DropwizardObserver;
import io.cairn.common.concurrent.CallbackExecutor;
import io.grpc.Channel;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection per endpoint, opened on first use. All calls go to the same endpoint until it fails, or until {@link LeaderSearch} finds the leader.
 */
public final class Connections implements AutoCloseable {
    /** Time until a silent connection is probed. Servers accept pings every 5 s. */
    private static final int KEEPALIVE_SECONDS = 30;

    /**
     * The minimum time between forced reconnects. Without them, gRPC would wait up to two minutes before it reconnects
     * to an endpoint after a long outage.
     */
    private static final Duration RECONNECT_INTERVAL = Duration.ofMillis(500);

    /**
     * The minimum time between forced reconnects early in an outage. It is shorter because a peer usually restarts
     * within {@link #RESTART_TIME}.
     */
    private static final Duration EARLY_RECONNECT_INTERVAL = Duration.ofMillis(100);

    private static final Duration RESTART_TIME = Duration.ofSeconds(5);

    private static final String LEARNER_TEXT = ApiError.LEARNER.text();

    /**
     * While this is bound, a new client gets all its connections from it instead of the network. Cairn's tools read the
     * files of a store in that way.
     */
    public static final ScopedValue<Supplier<ManagedChannelBuilder<?>>> IN_PROCESS = ScopedValue.newInstance();

    /** When the current series of reconnects began. */
    private volatile long outageNanos = System.nanoTime();

    private final Endpoints endpoints;
    private final ClusterPin pin;
    private final Duration connectTimeout;
    private final @Nullable Login login;
    private final @Nullable CallObserver observer;
    private final TransportSecurity security;
    private final @Nullable Supplier<ManagedChannelBuilder<?>> inProcess =
            IN_PROCESS.isBound() ? IN_PROCESS.get() : null;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Map<String, CallStreams> callStreams = new ConcurrentHashMap<>();
    private final CallbackExecutor callbacks = new CallbackExecutor("cairn-client-callback");

    private final AtomicLong triedNanos = new AtomicLong(System.nanoTime());
    private volatile boolean closed;

    /**
     * Does not connect yet.
     *
     * @param login the user's login; null for unauthenticated calls
     * @param tls the TLS settings; null to use TLS only for {@code https://} endpoints
     * @param observer the observer of calls; null if calls are not observed
     */
    public Connections(
            List<Endpoint> endpoints,
            Duration connectTimeout,
            @Nullable Login login,
            @Nullable Tls tls,
            @Nullable CallObserver observer) {
        this.endpoints = new Endpoints(endpoints);
        this.pin = new ClusterPin(this.endpoints::known);
        this.connectTimeout = connectTimeout;
        this.login = login;
        this.observer = observer;
        this.security = new TransportSecurity(endpoints, tls == null ? null : tls.context());
    }

    /** Returns the endpoints that the user gave. */
    public List<Endpoint> given() {
        return endpoints.given();
    }

    /** Returns the endpoints that calls fail over between, which change with the members. */
    List<Endpoint> endpoints() {
        return endpoints.inUse();
    }

    Endpoints rotation() {
        return endpoints;
    }

    void whenPinned(Runnable action) {
        pin.whenPinned(action);
    }

    /** Returns the executor for the application's code, which must never run on a network thread. */
    public CallbackExecutor callbacks() {
        return callbacks;
    }

    /** Returns the endpoint that calls currently use. */
    public Endpoint current() {
        return endpoints.current();
    }

    /** Returns whether a call that failed with this status may succeed on a retry, which logs in again. */
    public boolean mayReauthenticate(Status status) {
        return login != null && Login.isLoggedOut(status);
    }

    /** Returns whether a watch rejected for this reason may succeed after a new login. If so, discards the token. */
    public boolean mayReauthenticate(String reason) {
        if (login == null || !Login.isLoggedOut(reason)) {
            return false;
        }
        login.forget();
        return true;
    }

    /**
     * Creates the exception for a call that failed at an endpoint (see {@link Errors#of}). As in etcd's client, a
     * rejection by a learner is transient if there is another endpoint to try.
     */
    public CairnException failureAt(Endpoint endpoint, Status status, boolean sent, boolean write) {
        if (endpoints().size() > 1 && LEARNER_TEXT.equals(status.getDescription())) {
            return new CairnException(Kind.UNAVAILABLE, Applied.NO, LEARNER_TEXT, null);
        }
        return Errors.of(Calls.lost(status), sent, write, endpoint.text());
    }

    /** Moves on to the next endpoint, unless another call has already done so, and reconnects broken connections. */
    public void failOver(Endpoint failed) {
        endpoints.moveOn(failed);
        reconnect();
    }

    /** Reconnects broken connections now instead of after their backoff, unless that was just tried. */
    public void reconnect() {
        long tried = triedNanos.get();
        long now = System.nanoTime();
        if (now - tried > RESTART_TIME.toNanos()) {
            outageNanos = now;
        }
        Duration interval = now - outageNanos < RESTART_TIME.toNanos() ? EARLY_RECONNECT_INTERVAL : RECONNECT_INTERVAL;
        if (now - tried >= interval.toNanos() && triedNanos.compareAndSet(tried, now)) {
            channels.values().forEach(ManagedChannel::resetConnectBackoff);
        }
    }

    public TransportSecurity security() {
        return security;
    }

    /**
     * Returns the connection to {@code endpoint}, on which only the client's own cluster serves calls.
     *
     * @throws CairnException if the connection would lower the security that the user configured
     */
    public ManagedChannel to(Endpoint endpoint) {
        ManagedChannel channel = channels.computeIfAbsent(key(endpoint), absent -> open(endpoint));
        if (closed) {
            channel.shutdownNow();
            throw new IllegalStateException("the client is closed");
        }
        return channel;
    }

    /** Like {@link #to}, for requests about the peer at any endpoint, whatever its cluster. */
    public Channel toPeer(Endpoint endpoint) {
        return ClusterPin.exempt(to(endpoint));
    }

    private String key(Endpoint endpoint) {
        return (security.usesTls(endpoint) ? "https://" : "http://") + endpoint.address();
    }

    /** Closes a connection, which would otherwise keep trying to reconnect. */
    void disconnect(Endpoint endpoint) {
        Optional.ofNullable(channels.remove(key(endpoint))).ifPresent(ManagedChannel::shutdownNow);
    }

    /** Tests an endpoint on a connection of its own, which carries no password or token. Never fails. */
    CompletableFuture<Boolean> reachesOwnCluster(Endpoint endpoint) {
        if (!security.allows(endpoint) || (security.isEnabled() && !security.usesTls(endpoint))) {
            return CompletableFuture.completedFuture(false);
        }
        ClusterPin found = new ClusterPin(List::of);
        ManagedChannel channel = security.channel(endpoint)
                .directExecutor()
                .intercept(found.at(endpoint.address()))
                .build();
        CompletableFuture<Boolean> reached = new CompletableFuture<>();
        new Attempt<>(channel, HealthGrpc.getCheckMethod(), connectTimeout.toNanos(), (_, status) -> {
                    channel.shutdown();
                    reached.complete(status.isOk() && found.id().equals(pin.id()));
                })
                .send(HealthCheckRequest.getDefaultInstance(), new Metadata(), false);
        return reached;
    }

    private ManagedChannel open(Endpoint endpoint) {
        if (inProcess != null) {
            return inProcess
                    .get()
                    .maxInboundMessageSize(Integer.MAX_VALUE)
                    .intercept(interceptors(endpoint))
                    .build();
        }
        NettyChannelBuilder builder;
        try {
            builder = security.channel(endpoint);
        } catch (IllegalArgumentException refused) {
            throw new CairnException(Kind.FAILED_PRECONDITION, Applied.NO, String.valueOf(refused.getMessage()), null);
        }
        return builder.withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) connectTimeout.toMillis())
                .keepAliveTime(KEEPALIVE_SECONDS, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(false)
                // Reads have no size limit of their own, and the server sends no more than was requested.
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .directExecutor()
                .intercept(interceptors(endpoint))
                .build();
    }

    /** Returns whether the current endpoint accepts this write while earlier writes of its session are in flight. */
    boolean canPipeline(SessionPool.Session write) {
        return callStreams(current()).canPipeline(write);
    }

    private CallStreams callStreams(Endpoint endpoint) {
        return callStreams.computeIfAbsent(endpoint.text(), text -> new CallStreams());
    }

    /** Returns the interceptors. gRPC calls them in reverse order. */
    private List<ClientInterceptor> interceptors(Endpoint endpoint) {
        return Stream.of(
                        login,
                        pin.at(endpoint.address()),
                        callStreams(endpoint),
                        observer == null
                                ? null
                                : new ObservedCalls(
                                        observer, observer instanceof DropwizardObserver ? Runnable::run : callbacks))
                .filter(Objects::nonNull)
                .toList();
    }

    @Override
    public void close() {
        closed = true;
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
