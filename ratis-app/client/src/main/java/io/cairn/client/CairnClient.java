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
import io.cairn.common.Preview;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client of a Cairn cluster. Create one and share it: it is thread-safe and multiplexes all calls over one
 * connection. It connects on first use, to one endpoint at a time, and fails over to the next.
 *
 * <p>Reads are retried on other endpoints until the request timeout. So are puts, deletes, transactions and writes to
 * logs, because Cairn deduplicates them. Other writes, and all writes to etcd, are retried only while it is certain
 * that nothing was applied. Otherwise the call fails, and {@link CairnException#applied()} is UNKNOWN: the caller must
 * decide whether to retry.
 *
 * <p>Locks and leader elections are built on top of a client; see the package {@code io.cairn.client.concurrency}.
 *
 * <pre>{@code
 * try (CairnClient client = CairnClient.connect("127.0.0.1:2379", "127.0.0.1:22379")) {
 *     client.kv().put("greeting", "hello");
 *     client.kv().get("greeting").ifPresent(kv -> System.out.println(kv.value().text()));
 * }
 * }</pre>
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
        KvCalls keys = new KvCalls(calls, builder.exactlyOnce);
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
    }

    /**
     * Creates a client with default timeouts.
     *
     * @param endpoints {@code host:port} of at least one peer; every peer serves all requests
     */
    public static CairnClient connect(String... endpoints) {
        return builder(Arrays.asList(endpoints)).build();
    }

    /** Configures a client. */
    public static Builder builder(List<String> endpoints) {
        return new Builder(endpoints);
    }

    /** Keys and values. */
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

    /** Commands and queries for the cluster's state machine. */
    public Machine machine() {
        return machine;
    }

    /** Deploys, inspects and recovers the state machine. */
    public MachineAdmin machineAdmin() {
        return machineAdmin;
    }

    /** Leases that keys can be attached to. */
    public Leases leases() {
        return leases;
    }

    /** Alarms and defragmentation. */
    public Maintenance maintenance() {
        return maintenance;
    }

    /** Cluster membership and leadership. */
    public Members members() {
        return members;
    }

    /** Users and roles. */
    public Auth auth() {
        return auth;
    }

    /** Backups to local directories. */
    public Backups backups() {
        return backups;
    }

    /** Snapshots of individual peers. */
    public Snapshots snapshots() {
        return snapshots;
    }

    /** Request statistics, request logs and key history. */
    public Traffic traffic() {
        return traffic;
    }

    /** Status of individual peers. */
    public Status status() {
        return status;
    }

    /** Streams of changes. */
    public Watches watches() {
        return watches;
    }

    /** The endpoints that the client was created with. */
    public List<String> endpoints() {
        return connections.endpoints().stream().map(Endpoint::text).toList();
    }

    /**
     * Whether the client has TLS settings or an {@code https://} endpoint. If any of its endpoints uses TLS, a call to a given peer, such as
     * one from the member list, fails with {@code FAILED_PRECONDITION} rather than connect in plaintext to an address that is not among them.
     */
    @Preview
    public boolean isTlsEnabled() {
        return connections.security().isEnabled();
    }

    /**
     * Stops the client's consumers, waits until the writes in flight have ended and their callbacks have returned, and closes all connections.
     * A write ends within the request timeout, and callbacks get as long again. Reads in flight fail, and later calls throw
     * {@link IllegalStateException}. May be called from a callback.
     */
    @Override
    public void close() {
        logs.closeConsumers();
        calls.application().drain();
        logs.close();
        connections.close();
    }

    /** Configures a client. Not thread-safe. */
    public static final class Builder {
        /** The server responds to every write within 7 s, even if only with a timeout. */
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

        private Builder(List<String> endpoints) {
            if (endpoints.isEmpty()) {
                throw new IllegalArgumentException("at least one endpoint is required");
            }
            this.endpoints = List.copyOf(endpoints);
        }

        /** Timeout for one call including retries; must be positive. Default: 7 s. */
        public Builder requestTimeout(Duration timeout) {
            this.requestTimeout = positive(timeout);
            return this;
        }

        /** Timeout for finding a reachable endpoint; must be positive. Default: 2 s. */
        public Builder connectTimeout(Duration timeout) {
            this.connectTimeout = positive(timeout);
            return this;
        }

        /**
         * Sets the user to authenticate as. The client logs in on demand and again when its token expires. Harmless
         * while authentication is disabled on the cluster.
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
         * @param authorities PEM file of CA certificates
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
         * @param certificate PEM file with the certificate and its chain
         * @param key PEM file with the unencrypted private key, in PKCS#8, PKCS#1 or SEC 1
         */
        public Builder certificate(Path certificate, Path key) {
            Tls current = tls();
            this.tls = new Tls(current.authorities(), certificate, key, current.skipsVerification());
            return this;
        }

        /** Enables TLS without verifying the server. For experiments only: allows man-in-the-middle attacks. */
        public Builder insecureSkipVerify() {
            Tls current = tls();
            this.tls = new Tls(current.authorities(), current.certificate(), current.key(), true);
            return this;
        }

        /**
         * Sets whether puts, deletes, transactions and writes to logs use sessions, which make them safe to retry after
         * a lost response. Default: true. Opening a session costs as much as a write, so a program that writes only
         * once may want it off.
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
