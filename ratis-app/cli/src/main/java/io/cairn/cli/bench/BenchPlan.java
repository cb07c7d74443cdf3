package io.cairn.cli.bench;

import io.cairn.cli.command.ClusterAccess.UserPassword;
import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Parameters of one run of {@code cairn bench}.
 *
 * @param endpoints the endpoints that the connections are spread over, round robin
 * @param clients number of requests in flight
 * @param conns number of connections that the clients share
 * @param warmup time before the measurement
 * @param duration the duration of the measurement
 * @param valueSize the size of each value in bytes
 * @param keySpace number of keys
 * @param keyPrefix prefix of all keys
 * @param rate requests per second, 0 for as many as possible
 * @param serializable whether reads may be stale
 * @param timeout the timeout of one request
 * @param tls the TLS context; null for plaintext
 * @param credentials the user and password to log in with; null to send no token
 */
record BenchPlan(
        Kind kind,
        List<String> endpoints,
        int clients,
        int conns,
        Duration warmup,
        Duration duration,
        int valueSize,
        int keySpace,
        String keyPrefix,
        int rate,
        boolean serializable,
        Duration timeout,
        @Nullable SslContext tls,
        @Nullable UserPassword credentials) {
    /**
     * The upper limit for the default number of connections. More connections would add overhead in the load generator
     * for little gain.
     */
    static final int DEFAULT_CONNS_MAX = 16;

    /** Returns whether the workload reads keys, which must then exist before the run. */
    boolean reads() {
        return kind == Kind.get || kind == Kind.mixed || kind == Kind.range || kind == Kind.list;
    }

    /** The operation to measure, in lower case as the user types it. */
    enum Kind {
        /** Puts of random keys. */
        put,
        /** Gets of random keys, all of which exist. */
        get,
        /** Transactions with one comparison that always succeeds, one put and one get. */
        txn,
        /** Four gets for each put, which resembles the load of Kubernetes. */
        mixed,
        /** Ranges of 1,000 keys. */
        range,
        /** A put, then all keys in pages of 500 at the revision of the first page, as Kubernetes lists them. */
        list,
        /** Puts that complete when 100 watchers have received them. */
        watch,
        /** Renewals of one lease for each client. */
        renew,
        /** Logins with a password. */
        login,
        /** Puts every key of the key space once. */
        fill
    }
}
