package io.cairn.client.concurrency;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.GetOptions;
import io.cairn.client.GetOptions.SortBy;
import io.cairn.client.KeyRange;
import io.cairn.client.KeyValue;
import io.cairn.client.Kv.GetResult;
import io.cairn.client.Kv.TxnResult;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.client.internal.Errors;
import io.cairn.common.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The contenders for one lock or election. Uses the same layout as etcd's clients, so they all share one queue. Each
 * contender has a key {@code NAME/LEASE}, and the oldest key wins.
 */
final class ContenderQueue {
    /** A timeout of 292 years, which stands for no timeout. */
    static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    private static final Duration SHORTEST_TTL = Duration.ofSeconds(1);

    private final CairnClient client;
    private final String name;

    ContenderQueue(CairnClient client, String name) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of a lock or election must not be empty");
        }
        this.client = client;
        this.name = name;
    }

    static Duration checkTtl(Duration ttl) {
        if (ttl.compareTo(SHORTEST_TTL) < 0) {
            throw new IllegalArgumentException("the TTL must be at least 1 s: " + ttl);
        }
        return ttl;
    }

    KeyRange all() {
        return KeyRange.prefix(name + "/");
    }

    /** Reads the key of the current holder, which is the oldest contender, if there is one. */
    CompletableFuture<GetResult> holder() {
        GetOptions oldest =
                GetOptions.DEFAULTS.ascending(SortBy.CREATE_REVISION).limit(1);
        return client.kv().async().range(all(), oldest);
    }

    /**
     * Joins the queue and waits until all earlier contenders are gone. Leaves the queue on timeout, failure or
     * interrupt. Rejoins at the back if the contender's own key is lost.
     *
     * @param timeout how long to wait for other contenders. Calls to the cluster may take additional time.
     */
    Optional<LeasedKey> enter(Bytes value, Duration ttl, Duration timeout) throws InterruptedException {
        long began = System.nanoTime();
        while (true) {
            try {
                return queue(value, ttl, began, timeout);
            } catch (CairnException e) {
                // A timeout means that this process or the cluster stalled for too long, so rejoin if time is left.
                if (e.kind() != Kind.TIMEOUT || left(began, timeout) <= 0) {
                    throw e;
                }
            }
        }
    }

    private static long left(long began, Duration timeout) {
        return TimeUnit.NANOSECONDS.convert(timeout) - (System.nanoTime() - began);
    }

    private Optional<LeasedKey> queue(Bytes value, Duration ttl, long began, Duration timeout)
            throws InterruptedException {
        LeasedKey own = LeasedKey.create(client, name + "/", value, ttl);
        boolean first = false;
        try {
            first = awaitTurn(own, began, timeout);
            return first ? Optional.of(own) : Optional.empty();
        } finally {
            if (!first) {
                own.close();
            }
        }
    }

    private boolean awaitTurn(LeasedKey own, long began, Duration timeout) throws InterruptedException {
        GetOptions previous =
                GetOptions.DEFAULTS.descending(SortBy.CREATE_REVISION).limit(1).createdBetween(0, own.revision() - 1);
        // Check our key and read its predecessor atomically, because we hold the lock only if our key exists at a time
        // when it has no predecessor.
        Txn check = Txn.when(own.exists()).then(Op.get(all(), previous));
        while (true) {
            TxnResult seen = own.retry(() -> client.kv().async().commit(check));
            if (!seen.succeeded() || !own.isAlive()) {
                throw evicted(own);
            }
            Optional<KeyValue> before = ((GetResult) seen.results().get(0)).first();
            if (before.isEmpty()) {
                return true;
            }
            requireContender(before.get());
            long left = left(began, timeout);
            if (left <= 0 || !awaitEnd(before.get().key(), seen.header().revision() + 1, own, left)) {
                return false;
            }
        }
    }

    /**
     * Rejects a predecessor without a lease. Such a key never expires, so the caller would hang with no explanation.
     */
    private void requireContender(KeyValue before) {
        if (before.lease() == 0) {
            throw new CairnException(
                    Kind.FAILED_PRECONDITION,
                    Applied.NO,
                    "the key " + before.key() + " conflicts with the lock or election " + name
                            + ", which reserves all keys under its name; choose another name",
                    null);
        }
    }

    /** Returns whether the predecessor's key or our own disappeared within the timeout. */
    private boolean awaitEnd(Bytes before, long fromRevision, LeasedKey own, long nanos) throws InterruptedException {
        KeyDeletion other = KeyDeletion.of(client, before, fromRevision);
        try {
            CompletableFuture.anyOf(other.seen(), own.ended()).get(nanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof CairnException why && why.kind() != Kind.COMPACTED) {
                throw Errors.rethrown(why);
            }
            // The predecessor's state is unknown, so check again.
            return true;
        } finally {
            other.watch().close();
        }
    }

    private CairnException evicted(LeasedKey own) {
        Throwable why = own.ended().getNow(Optional.empty()).orElse(null);
        String reason = why == null ? "its key " + own.key() + " is gone" : String.valueOf(why.getMessage());
        return new CairnException(
                Kind.TIMEOUT, Applied.NO, "lost its position in the queue for " + name + ": " + reason, why);
    }
}
