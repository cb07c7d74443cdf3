package io.cairn.client;

import io.cairn.api.channel.Endpoint;
import io.cairn.api.channel.Tls;
import io.cairn.client.admin.Auth;
import io.cairn.client.admin.Backups;
import io.cairn.client.admin.MachineAdmin;
import io.cairn.client.admin.Maintenance;
import io.cairn.client.admin.Members;
import io.cairn.client.admin.Snapshots;
import io.cairn.client.admin.Status;
import io.cairn.client.admin.Traffic;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Connections;
import io.cairn.client.internal.Login;
import io.cairn.client.internal.MemberDiscovery;
import io.cairn.common.Preview;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A client of a Cairn cluster. The client is thread-safe and multiplexes all calls over one connection, so an
 * application should create one instance and share it. The client connects on first use. It uses one endpoint at a time
 * and fails over to the next.
 *
 * <pre>{@code
 * try (CairnClient client = CairnClient.connect("127.0.0.1:2379", "127.0.0.1:22379")) {
 *     client.kv().put("greeting", "hello");
 *     client.kv().get("greeting").ifPresent(kv -> System.out.println(kv.value().text()));
 * }
 * }</pre>
 *
 * <p>The client retries reads on other endpoints until the request timeout expires. It also retries puts, deletes,
 * transactions, writes to logs and state machine commands, because Cairn deduplicates them. It retries other writes,
 * such as adding a member, only if it is certain that nothing was applied. The same restriction applies to every write
 * if the server is etcd. If such a write may have been applied, the call fails, {@link CairnException#applied()}
 * returns UNKNOWN, and the caller must decide whether to retry.
 *
 * <p>For locks and leader elections, see the package {@code io.cairn.client.concurrency}.
 */
public final class CairnClient implements AutoCloseable {
    private final Connections connections;
    private final Calls calls;
    private final Kv kv;
    private final LogCalls logs;
    private final Machine machine;
    private final MachineAdmin machineAdmin;
    private final Leases leases;
    private final Maintenance maintenance;
    private final Members members;
    private final Auth auth;
    private final Backups backups;
    private final Snapshots snapshots;
    private final Traffic traffic;
    private final Status status;
    private final Watches watches;

    private CairnClient(Builder builder) {
        this.connections = new Connections(
                builder.endpoints.stream().map(Endpoint::parse).toList(),
                builder.connectTimeout,
                builder.login(),
                builder.tls,
                builder.observer);
        this.calls = new Calls(connections, builder.requestTimeout, builder.connectTimeout);
        KvCalls keys = new KvCalls(calls, builder.exactlyOnce, builder.tracing);
        this.kv = new Kv(calls, keys);
        this.machine = new Machine(calls, keys);
        this.machineAdmin = new MachineAdmin(calls);
        this.logs = new LogCalls(calls, keys);
        this.leases = new Leases(calls);
        this.maintenance = new Maintenance(calls);
        this.members = new Members(calls);
        this.auth = new Auth(calls);
        this.backups = new Backups(calls);
        this.snapshots = new Snapshots(calls);
        this.traffic = new Traffic(calls);
        this.watches = new Watches(connections);
        this.status = new Status(calls);
        if (builder.discoversEndpoints) {
            MemberDiscovery.follow(calls);
        }
    }

    /**
     * Creates a client with default timeouts.
     *
     * @param endpoints the {@code host:port} of at least one peer. Every peer serves all requests
     */
    public static CairnClient connect(String... endpoints) {
        return builder(Arrays.asList(endpoints)).build();
    }

    /**
     * Returns a builder for a client with custom settings, such as timeouts, credentials or TLS.
     *
     * @param endpoints the {@code host:port} of at least one peer
     * @throws IllegalArgumentException if the list is empty
     */
    public static Builder builder(List<String> endpoints) {
        return new Builder(endpoints);
    }

    /** Returns the API for reading and writing keys and for running transactions. */
    public Kv kv() {
        return kv;
    }

    /** Returns a handle to the named log without contacting the cluster. A log is created by its first write. */
    public Log log(String name) {
        return new Log(name, logs);
    }

    /** Returns a handle to all logs whose names begin with the prefix, without contacting the cluster. */
    public Logs logs(String prefix) {
        return new Logs(prefix, logs);
    }

    /** Returns the API for sending commands and queries to the cluster's state machine. */
    public Machine machine() {
        return machine;
    }

    /** Returns the API for deploying, inspecting and recovering the state machine. */
    public MachineAdmin machineAdmin() {
        return machineAdmin;
    }

    /** Returns the API for granting, renewing and revoking leases. */
    public Leases leases() {
        return leases;
    }

    /** Returns the API for alarms, defragmentation, data checks and upgrades. */
    public Maintenance maintenance() {
        return maintenance;
    }

    /** Returns the API for changing the cluster's membership and transferring leadership. */
    public Members members() {
        return members;
    }

    /** Returns the API for managing users, roles and permissions. */
    public Auth auth() {
        return auth;
    }

    /** Returns the API for saving backups to local directories. */
    public Backups backups() {
        return backups;
    }

    /** Returns the API for taking and listing the snapshots of individual peers. */
    public Snapshots snapshots() {
        return snapshots;
    }

    /** Returns the API for request statistics, request logs and key history. */
    public Traffic traffic() {
        return traffic;
    }

    /** Returns the API for querying the status of individual peers. */
    public Status status() {
        return status;
    }

    /** Returns the API for watching changes to keys. */
    public Watches watches() {
        return watches;
    }

    /** Returns the endpoints that the client was created with. */
    public List<String> endpoints() {
        return connections.given().stream().map(Endpoint::text).toList();
    }

    /**
     * Returns whether the client has TLS settings or an {@code https://} endpoint.
     *
     * <p>If any configured endpoint uses TLS, the client does not connect in plaintext to an address that is not among
     * its endpoints. For example, a call to an unlisted {@code http://} URL from the member list fails with
     * FAILED_PRECONDITION, and a call to an unlisted {@code host:port} uses TLS.
     */
    @Preview
    public boolean isTlsEnabled() {
        return connections.security().isEnabled();
    }

    /**
     * Closes the client. This method stops the client's consumers, waits until the writes in flight have completed and
     * their callbacks have returned, and then closes all connections. It waits up to one request timeout for the
     * writes, and up to one more for the callbacks.
     *
     * <p>Reads in flight fail, and later calls throw {@link IllegalStateException}. A callback may call this method.
     */
    @Override
    public void close() {
        logs.consumers().close();
        calls.application().drain();
        logs.close();
        connections.close();
    }

    /** A builder for a {@link CairnClient}. Not thread-safe. */
    public static final class Builder {
        /**
         * The default request timeout. The server responds to every write within this time, even if only with a timeout
         * error.
         */
        private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);

        private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

        private final List<String> endpoints;
        private Duration requestTimeout = REQUEST_TIMEOUT;
        private Duration connectTimeout = CONNECT_TIMEOUT;
        private @Nullable String user;
        private String password = "";
        private @Nullable Tls tls;
        private @Nullable CallObserver observer;
        private boolean exactlyOnce = true;
        private boolean discoversEndpoints = true;
        private Tracing tracing = Tracing.NONE;

        private Builder(List<String> endpoints) {
            if (endpoints.isEmpty()) {
                throw new IllegalArgumentException("at least one endpoint is required");
            }
            this.endpoints = List.copyOf(endpoints);
        }

        /**
         * Sets the timeout for one call, including its retries. The default is 7 seconds.
         *
         * @throws IllegalArgumentException if the timeout is not positive
         */
        public Builder requestTimeout(Duration timeout) {
            this.requestTimeout = positive(timeout);
            return this;
        }

        /**
         * Sets the timeout for finding a reachable endpoint. The default is 2 seconds.
         *
         * @throws IllegalArgumentException if the timeout is not positive
         */
        public Builder connectTimeout(Duration timeout) {
            this.connectTimeout = positive(timeout);
            return this;
        }

        /**
         * Sets the user to authenticate as. The client logs in on demand and again when its token expires. It is safe
         * to set a user while authentication is disabled on the cluster.
         */
        public Builder user(String name, String userPassword) {
            this.user = name;
            this.password = userPassword;
            return this;
        }

        /**
         * Enables TLS, except for {@code http://} endpoints, and verifies servers against the given CAs. By default,
         * {@code https://} endpoints are verified against the system trust store.
         *
         * @param authorities a PEM file with the CA certificates
         */
        public Builder trust(Path authorities) {
            Tls current = tls();
            this.tls = new Tls(authorities, current.certificate(), current.key(), current.skipsVerification());
            return this;
        }

        /**
         * Enables TLS and presents this client certificate to servers that request one. Both files, like the CA file
         * passed to {@link #trust}, are read again for every new connection.
         *
         * @param certificate a PEM file with the certificate and its chain
         * @param key a PEM file with the unencrypted private key, in PKCS#8, PKCS#1 or SEC 1
         */
        public Builder certificate(Path certificate, Path key) {
            Tls current = tls();
            this.tls = new Tls(current.authorities(), certificate, key, current.skipsVerification());
            return this;
        }

        /**
         * Enables TLS without verifying the server's certificate. This allows man-in-the-middle attacks, so use it only
         * for experiments.
         */
        public Builder insecureSkipVerify() {
            Tls current = tls();
            this.tls = new Tls(current.authorities(), current.certificate(), current.key(), true);
            return this;
        }

        /**
         * Sets whether puts, deletes, transactions, writes to logs and state machine commands use sessions, which make
         * them safe to retry after a lost response. The default is true. Opening a session costs as much as a write, so
         * an application that writes only once may want to disable sessions.
         */
        public Builder exactlyOnce(boolean on) {
            this.exactlyOnce = on;
            return this;
        }

        /** Sets an observer that is notified of every call, for metrics. */
        public Builder observer(CallObserver callObserver) {
            this.observer = callObserver;
            return this;
        }

        /** Carries the trace context of each appending thread to the consumers of its records. See {@link OpenTelemetryTracing}. */
        @Preview
        public Builder tracing(Tracing recordTracing) {
            this.tracing = Objects.requireNonNull(recordTracing, "tracing");
            return this;
        }

        /**
         * Sets whether the client follows the members, which it does by default. It then lists them every five seconds, also
         * fails over to voters that are not among its endpoints, and stops calling removed members. It uses a new endpoint only
         * after its own cluster has responded there, and never without TLS if it has TLS. Turn this off to reach only the
         * given endpoints.
         */
        public Builder discoverEndpoints(boolean on) {
            this.discoversEndpoints = on;
            return this;
        }

        private Tls tls() {
            return tls == null ? Tls.DEFAULT : tls;
        }

        private @Nullable Login login() {
            return user == null ? null : new Login(user, password, requestTimeout);
        }

        /**
         * Creates the client.
         *
         * @throws IllegalArgumentException if an endpoint is not {@code host:port}, or a file passed to {@link #trust}
         *     or {@link #certificate} cannot be used
         */
        public CairnClient build() {
            return new CairnClient(this);
        }

        private static Duration positive(Duration timeout) {
            if (timeout.isNegative() || timeout.isZero()) {
                throw new IllegalArgumentException("a timeout must be positive: " + timeout);
            }
            return timeout;
        }
    }
}
