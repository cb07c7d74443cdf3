package io.cairn.client.concurrency;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Compare;
import io.cairn.client.GetOptions;
import io.cairn.client.Header;
import io.cairn.client.KeyRange;
import io.cairn.client.Kv.GetResult;
import io.cairn.client.Kv.TxnResult;
import io.cairn.client.LeaseKeeper;
import io.cairn.client.Leases.Lease;
import io.cairn.client.Op;
import io.cairn.client.PutOptions;
import io.cairn.client.Txn;
import io.cairn.client.Watch;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Errors;
import io.cairn.common.Bytes;
import io.cairn.common.concurrent.DaemonThreads;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A single-owner key with a dedicated lease. Renews the lease and detects when the key expires or is deleted. Loss is
 * permanent. Thread-safe.
 */
final class LeasedKey implements AutoCloseable {
    /** The retry delay, which is short compared with an election and long compared with a call. */
    private static final Duration PAUSE = Duration.ofMillis(100);

    /**
     * The maximum number of attempts to grant a lease, which is enough to outlast a failover. After that, the caller's
     * timeout decides whether to start again.
     */
    private static final int GRANT_ATTEMPTS = 3;

    private final CairnClient client;
    private final LeaseKeeper keeper;
    private final Bytes key;
    private final CompletableFuture<Optional<CairnException>> ended = new CompletableFuture<>();
    private final CompletableFuture<CairnException> lost = new CompletableFuture<>();
    private volatile long revision;
    private volatile @Nullable Watch watch;

    private LeasedKey(CairnClient client, String prefix, LeaseKeeper keeper) {
        this.client = client;
        this.keeper = keeper;
        this.key = Bytes.utf8(prefix + Long.toHexString(keeper.id()));
    }

    /** Creates a key named {@code prefix} plus its lease id in hexadecimal. */
    static LeasedKey create(CairnClient client, String prefix, Bytes value, Duration ttl) throws InterruptedException {
        long requestedAt = System.nanoTime();
        Lease lease = grant(client, ttl);
        LeasedKey created = new LeasedKey(client, prefix, client.leases().keepAlive(lease, requestedAt));
        created.keeper.lost().thenAccept(created::lose);
        boolean written = false;
        try {
            created.revision = created.write(value);
            created.watch(created.revision + 1);
            written = true;
            return created;
        } finally {
            if (!written) {
                created.close();
            }
        }
    }

    /** Grants a lease. Retrying after a lost response is safe, because an orphaned lease simply expires. */
    private static Lease grant(CairnClient client, Duration ttl) throws InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return Calls.get(client.leases().async().grant(ttl.toSeconds()));
            } catch (CairnException e) {
                if (!e.isTransient() || e.applied() == Applied.NO) {
                    throw e;
                }
                if (attempt == GRANT_ATTEMPTS) {
                    throw new CairnException(Kind.TIMEOUT, Applied.NO, "no lease was granted: " + e.getMessage(), e);
                }
            }
        }
    }

    /**
     * Creates the key and returns its revision. The key has no other writer, so retrying after an unknown outcome is
     * safe.
     */
    private long write(Bytes value) throws InterruptedException {
        Txn txn = Txn.when(Compare.missing(key))
                .then(Op.put(key, value, PutOptions.DEFAULTS.lease(keeper.id())))
                .otherwise(Op.get(KeyRange.key(key), GetOptions.DEFAULTS));
        try {
            TxnResult written = retry(() -> client.kv().async().commit(txn));
            return written.succeeded()
                    ? written.header().revision()
                    : ((GetResult) written.results().get(0))
                            .first()
                            .orElseThrow()
                            .createRevision();
        } catch (CairnException e) {
            // The lease is gone because this process stalled for longer than its TTL. Report a transient failure.
            throw e.kind() == Kind.NOT_FOUND
                    ? new CairnException(Kind.TIMEOUT, Applied.NO, "the lease expired before it was used", e)
                    : e;
        }
    }

    Bytes key() {
        return key;
    }

    /** The revision that created the key. */
    long revision() {
        return revision;
    }

    /** A condition that holds while the key exists. */
    Compare exists() {
        return Compare.createRevision(key, Compare.Relation.EQUAL, revision);
    }

    /**
     * Whether the key is still owned. Also checks the clock, because right after a process pause, no other thread has
     * noticed the expiry yet.
     */
    boolean isAlive() {
        return keeper.isAlive() && !ended.isDone();
    }

    /** Completes with the reason when the key is lost. Callbacks may block. Never completes after {@link #close()}. */
    CompletableFuture<CairnException> lost() {
        return lost.copy();
    }

    /** Completes with the reason on loss, or empty on close. Callbacks run on any thread and must not block. */
    CompletableFuture<Optional<CairnException>> ended() {
        return ended;
    }

    /** Retries an idempotent call on transient failures for as long as the key is alive. */
    <T> T retry(Supplier<CompletableFuture<T>> call) throws InterruptedException {
        while (true) {
            try {
                return Calls.get(call.get());
            } catch (CairnException e) {
                if (!(e.isTransient() || e.kind() == Kind.RESPONSE_LOST) || !isAlive()) {
                    throw e;
                }
                TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
            }
        }
    }

    private void watch(long fromRevision) {
        KeyDeletion deletion = KeyDeletion.of(client, key, fromRevision);
        watch = deletion.watch();
        deletion.seen().whenComplete((deleted, failure) -> {
            if (failure instanceof CairnException why && why.kind() == Kind.COMPACTED) {
                checkExists();
            } else if (failure instanceof CairnException why) {
                lose(why);
            } else {
                lose(deleted());
            }
        });
        if (ended.isDone()) {
            deletion.watch().close();
        }
    }

    /** Reads the key to check that it still exists, after the watched history was compacted. */
    private void checkExists() {
        if (!isAlive()) {
            return;
        }
        client.kv().async().range(KeyRange.key(key), GetOptions.DEFAULTS).whenComplete((found, failure) -> {
            if (failure == null) {
                found(found);
            } else if (Calls.cause(failure) instanceof CairnException why) {
                readFailed(why);
            } else {
                lose(Errors.closed(Calls.cause(failure)));
            }
        });
    }

    private void readFailed(CairnException why) {
        if (why.isTransient()) {
            // An overloaded client fails a read immediately, so a retry on this thread would overflow the stack.
            CompletableFuture.delayedExecutor(PAUSE.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(this::checkExists);
        } else {
            lose(why);
        }
    }

    private void found(GetResult found) {
        if (found.first().stream().anyMatch(kv -> kv.createRevision() == revision)) {
            watch(found.header().revision() + 1);
        } else {
            lose(deleted());
        }
    }

    private CairnException deleted() {
        return new CairnException(Kind.NOT_FOUND, Applied.NO, "the key " + key + " was deleted", null);
    }

    private void lose(CairnException why) {
        if (ended.complete(Optional.of(why))) {
            end();
            // Callbacks may block, and a busy common pool must not delay the notification.
            DaemonThreads.start("cairn-lock-lost", () -> lost.complete(why));
        }
    }

    /** Revokes the lease, which may still exist after the key is deleted or presumed lost. */
    private CompletableFuture<Header> end() {
        keeper.close();
        Watch running = watch;
        if (running != null) {
            running.close();
        }
        return client.leases().async().revokeWithRetries(keeper.id());
    }

    /**
     * Deletes the key. If the cluster cannot be reached within the request timeout, the key expires with its lease.
     * Works on an interrupted thread and preserves the interrupt flag.
     */
    @Override
    public void close() {
        if (ended.complete(Optional.empty())) {
            end().handle((revoked, failure) -> revoked).join();
        }
    }
}
