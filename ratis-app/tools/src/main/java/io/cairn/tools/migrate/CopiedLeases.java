package io.cairn.tools.migrate;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Leases.Lease;
import io.cairn.common.Bytes;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.tools.Retry;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Mirrors the old cluster's leases in the new one, with the same ids. Renews each copy while the original exists, since
 * only the old cluster knows which clients are alive. Call its methods from one thread.
 */
final class CopiedLeases implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /**
     * A lease is renewed at intervals of its TTL divided by this value. For example, a lease of 30 s is renewed every
     * 10 s. The shortest TTLs are a few seconds.
     */
    private static final int RENEW_AT_PART = 3;

    /** TTL for leases that are gone from the old cluster but whose keys still have to be replayed. */
    private static final long ENDED_TTL_SECONDS = 600;

    /**
     * The ID of the lease that an import creates to keep all other leases from expiring. It equals the ID of the
     * store's {@code Lease.MIGRATION}.
     */
    private static final long MIGRATION = 0x6d696772617465L;

    private final CairnClient source;
    private final CairnClient target;
    private final Retry retry;
    /** When to renew each lease next, by {@link System#nanoTime}. */
    private final Map<Long, Long> due = new ConcurrentHashMap<>();

    private final ScheduledExecutorService clock = DaemonThreads.scheduler("lease-renewal");

    /** Starts renewing the new cluster's existing leases. */
    CopiedLeases(MigrationEndpoints clusters) throws InterruptedException {
        this.source = clusters.source();
        this.target = clusters.target();
        this.retry = clusters.retry();
        ids(target).forEach(this::renewSoon);
        clock.scheduleWithFixedDelay(this::renew, 0, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    int size() {
        return due.size();
    }

    private void renewSoon(long id) {
        due.put(id, System.nanoTime());
    }

    private void renew() {
        long now = System.nanoTime();
        due.forEach((id, at) -> {
            if (now - at >= 0) {
                target.leases().async().renew(id).thenAccept(this::renewed);
            }
        });
    }

    private void renewed(Lease lease) {
        long after = TimeUnit.SECONDS.toNanos(lease.ttlSeconds()) / RENEW_AT_PART;
        due.computeIfPresent(lease.id(), (id, at) -> System.nanoTime() + after);
    }

    /** Grants the leases that a change's keys are attached to. Call before writing the change. */
    void grantFor(Change change) throws InterruptedException {
        for (var event : change.events()) {
            long id = event.kv().lease();
            if (id != 0 && !due.containsKey(id)) {
                grant(id);
            }
        }
    }

    private void grant(long id) throws InterruptedException {
        long granted =
                retry.untilResponse(() -> source.leases().timeToLive(id, false)).grantedSeconds();
        long ttl = granted > 0 ? granted : ENDED_TTL_SECONDS;
        retry.untilDone(Kind.FAILED_PRECONDITION, () -> target.leases().grant(ttl, id));
        renewSoon(id);
    }

    /** Copies leases that have no keys, and revokes those that are gone from the old cluster. */
    void align() throws InterruptedException {
        Set<Long> wanted = ids(source);
        Set<Long> present = ids(target);
        wanted.remove(MIGRATION);
        present.remove(MIGRATION);
        for (long id : wanted) {
            if (!present.contains(id)) {
                grant(id);
            }
        }
        for (long id : present) {
            if (!wanted.contains(id) && keys(id).isEmpty()) {
                end(id);
            }
        }
    }

    /** Resumes lease expiry in the new cluster: from now on, its leases expire unless they are renewed. */
    void resumeExpiry() throws InterruptedException {
        if (due.containsKey(MIGRATION)) {
            end(MIGRATION);
        }
    }

    /** Revokes a lease in the new cluster, and deletes its keys there in one revision. */
    void end(long id) throws InterruptedException {
        due.remove(id);
        retry.untilDone(Kind.NOT_FOUND, () -> target.leases().revoke(id));
    }

    private List<Bytes> keys(long id) throws InterruptedException {
        return retry.untilResponse(() -> target.leases().timeToLive(id, true)).keys();
    }

    private Set<Long> ids(CairnClient cluster) throws InterruptedException {
        return new HashSet<>(retry.untilResponse(() -> cluster.leases().list()).ids());
    }

    @Override
    public void close() {
        clock.shutdownNow();
    }
}
