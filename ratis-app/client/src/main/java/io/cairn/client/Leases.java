package io.cairn.client;

import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseKeepAliveRequest;
import io.cairn.api.etcd.LeaseKeepAliveResponse;
import io.cairn.api.etcd.LeaseLeasesRequest;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.LeaseStatus;
import io.cairn.api.etcd.LeaseTimeToLiveRequest;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Failover;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import io.grpc.Metadata;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Grants, renews and revokes leases. When a lease expires or is revoked, the cluster deletes the keys that are attached
 * to it. Methods block and report failures as described in {@link Kv}. Thread-safe.
 *
 * <pre>{@code
 * Leases.Lease lease = client.leases().grant(10);
 * try (LeaseKeeper keeper = client.leases().keepAlive(lease)) {
 *     client.kv().put(Bytes.utf8("workers/w1"), Bytes.utf8("up"), PutOptions.DEFAULTS.lease(lease.id()));
 *     doWork();
 * }
 * }</pre>
 */
public final class Leases {
    private final Async async;

    Leases(Calls calls) {
        this.async = new Async(calls);
    }

    /**
     * A lease that was granted or renewed.
     *
     * @param id the lease's ID, which is never 0
     * @param ttlSeconds the number of seconds until the lease expires unless it is renewed
     */
    public record Lease(Header header, long id, long ttlSeconds) {}

    /**
     * The state of a lease.
     *
     * @param ttlSeconds the remaining time to live in seconds, which is negative if there is no such lease
     * @param grantedSeconds the lease's full time to live in seconds
     * @param keys the keys attached to the lease, or an empty list unless they were requested
     */
    public record LeaseInfo(Header header, long id, long ttlSeconds, long grantedSeconds, List<Bytes> keys) {
        public LeaseInfo {
            keys = List.copyOf(keys);
        }
    }

    /**
     * The list of all leases.
     *
     * @param ids the lease IDs, in no particular order
     */
    public record LeaseList(Header header, List<Long> ids) {
        public LeaseList {
            ids = List.copyOf(ids);
        }
    }

    /** Returns the asynchronous view of this API, whose methods return futures. */
    public Async async() {
        return async;
    }

    /**
     * Grants a lease with an ID that the cluster chooses.
     *
     * @param ttlSeconds the number of seconds after which the lease expires unless it is renewed. The cluster may grant
     *     more.
     */
    public Lease grant(long ttlSeconds) {
        return Calls.await(async.grant(ttlSeconds));
    }

    /**
     * Grants a lease with the given ID. Fails with FAILED_PRECONDITION if the ID is in use.
     *
     * @param ttlSeconds the number of seconds after which the lease expires unless it is renewed. The cluster may grant
     *     more.
     * @param id a positive lease ID
     */
    public Lease grant(long ttlSeconds, long id) {
        return Calls.await(async.grant(ttlSeconds, id));
    }

    /** Revokes a lease and deletes its keys. Fails with NOT_FOUND if there is no such lease. */
    public Header revoke(long id) {
        return Calls.await(async.revoke(id));
    }

    /** Renews a lease once. Fails with NOT_FOUND if there is no such lease. */
    public Lease renew(long id) {
        return Calls.await(async.renew(id));
    }

    /**
     * Returns a lease's remaining time to live.
     *
     * @param keys whether to return the keys attached to it
     */
    public LeaseInfo timeToLive(long id, boolean keys) {
        return Calls.await(async.timeToLive(id, keys));
    }

    /** Lists all leases. */
    public LeaseList list() {
        return Calls.await(async.list());
    }

    /** Renews a lease in the background until the keeper is closed or the lease is lost. */
    public LeaseKeeper keepAlive(Lease lease) {
        return keepAlive(lease, System.nanoTime());
    }

    /**
     * Like {@link #keepAlive(Lease)}, but measures the TTL from when the lease was requested. Use this if the holder
     * must never consider a lease alive after the cluster has expired it.
     *
     * @param requestedNanos {@link System#nanoTime()} before the lease was requested
     */
    public LeaseKeeper keepAlive(Lease lease, long requestedNanos) {
        return new LeaseKeeper(
                () -> async.renewInBackground(lease.id()),
                lease,
                requestedNanos,
                async.calls.connections().callbacks());
    }

    /** The asynchronous variant of {@link Leases}. Its futures follow the contract of {@link Kv.Async}. */
    public static final class Async {
        private static final String NO_LEASE = ApiError.LEASE_NOT_FOUND.text();

        private final Calls calls;

        private Async(Calls calls) {
            this.calls = calls;
        }

        /** See {@link Leases#grant(long)}. */
        public CompletableFuture<Lease> grant(long ttlSeconds) {
            // 0 lets the cluster choose the id.
            return grant(ttlSeconds, 0);
        }

        /** See {@link Leases#grant(long, long)}. */
        public CompletableFuture<Lease> grant(long ttlSeconds, long id) {
            return grant(
                    LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).setID(id).build());
        }

        private CompletableFuture<Lease> grant(LeaseGrantRequest request) {
            return calls.write(
                    LeaseGrpc.getLeaseGrantMethod(),
                    request,
                    r -> new Lease(Wire.header(r.getHeader()), r.getID(), r.getTTL()));
        }

        /** See {@link Leases#revoke(long)}. */
        public CompletableFuture<Header> revoke(long id) {
            LeaseRevokeRequest request =
                    LeaseRevokeRequest.newBuilder().setID(id).build();
            return calls.write(LeaseGrpc.getLeaseRevokeMethod(), request, r -> Wire.header(r.getHeader()));
        }

        /**
         * Like {@link #revoke}, but also retries after an unknown outcome. Fails with NOT_FOUND if the lease was
         * already gone or an earlier response was lost.
         */
        public CompletableFuture<Header> revokeWithRetries(long id) {
            LeaseRevokeRequest request =
                    LeaseRevokeRequest.newBuilder().setID(id).build();
            return calls.read(LeaseGrpc.getLeaseRevokeMethod(), request, r -> Wire.header(r.getHeader()));
        }

        /** See {@link Leases#renew(long)}. */
        public CompletableFuture<Lease> renew(long id) {
            LeaseKeepAliveRequest request =
                    LeaseKeepAliveRequest.newBuilder().setID(id).build();
            // Repeating a renewal does no harm, so it is retried like a read.
            return calls.read(LeaseGrpc.getLeaseKeepAliveMethod(), request, Async::renewed);
        }

        /**
         * Renews a lease for a keeper. The future completes on a network thread, so that the application's callbacks
         * cannot delay it.
         */
        CompletableFuture<Lease> renewInBackground(long id) {
            LeaseKeepAliveRequest request =
                    LeaseKeepAliveRequest.newBuilder().setID(id).build();
            return calls.anywhere(
                            LeaseGrpc.getLeaseKeepAliveMethod(),
                            request,
                            Metadata::new,
                            Failover.Effect.NONE,
                            calls.requestTimeout())
                    .thenApply(Async::renewed);
        }

        private static Lease renewed(LeaseKeepAliveResponse wire) {
            if (wire.getTTL() <= 0) {
                throw new CompletionException(new CairnException(Kind.NOT_FOUND, Applied.NO, NO_LEASE, null));
            }
            return new Lease(Wire.header(wire.getHeader()), wire.getID(), wire.getTTL());
        }

        /** See {@link Leases#timeToLive(long, boolean)}. */
        public CompletableFuture<LeaseInfo> timeToLive(long id, boolean keys) {
            LeaseTimeToLiveRequest request =
                    LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(keys).build();
            return calls.read(
                    LeaseGrpc.getLeaseTimeToLiveMethod(),
                    request,
                    r -> new LeaseInfo(
                            Wire.header(r.getHeader()),
                            r.getID(),
                            r.getTTL(),
                            r.getGrantedTTL(),
                            r.getKeysList().stream().map(Wire::fromWire).toList()));
        }

        /** See {@link Leases#list()}. */
        public CompletableFuture<LeaseList> list() {
            return calls.read(
                    LeaseGrpc.getLeaseLeasesMethod(),
                    LeaseLeasesRequest.getDefaultInstance(),
                    r -> new LeaseList(
                            Wire.header(r.getHeader()),
                            r.getLeasesList().stream().map(LeaseStatus::getID).toList()));
        }
    }
}
