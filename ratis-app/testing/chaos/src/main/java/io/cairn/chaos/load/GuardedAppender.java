package io.cairn.chaos.load;

import io.cairn.chaos.history.LogCall;
import io.cairn.chaos.history.LogCall.Append.Way;
import io.cairn.chaos.history.LogCall.Ending;
import io.cairn.chaos.load.Workload.Actor;
import io.cairn.client.CairnException;
import io.cairn.client.Kv;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import io.cairn.client.concurrency.HeldLock;
import io.cairn.client.concurrency.Locks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A client that acquires a lock and then sends transactions that are conditional on holding it. Each transaction
 * appends a record and puts a key. The client itself never checks whether it still holds the lock. It also writes while
 * it releases the lock, and after the next holder has acquired it.
 */
final class GuardedAppender implements Actor {
    private static final Duration PACE = Duration.ofMillis(100);

    /** The TTL of the lock. It is shorter than most faults, so that the lock expires during a fault. */
    private static final Duration TTL = Duration.ofSeconds(1);

    private static final int TURNS_PER_LOCK = 4;

    private final LogCaller caller;
    private final String log;
    private @Nullable HeldLock lock;
    private int turn;

    GuardedAppender(LogCaller caller, String log) {
        this.caller = caller;
        this.log = log;
    }

    @Override
    public Duration act() {
        HeldLock own = lock;
        if (own == null || turn % TURNS_PER_LOCK == 0) {
            renew(own);
        } else {
            append(own).join();
            turn++;
        }
        return PACE;
    }

    private void renew(@Nullable HeldLock old) {
        if (old != null) {
            CompletableFuture<Ending> racing = append(old);
            old.close();
            racing.join();
        }
        lock = acquire();
        if (old != null) {
            append(old).join();
        }
        turn = 1;
    }

    /**
     * Returns the acquired lock. Returns null if the cluster is unavailable, or if a lock that could not be released
     * has not expired yet.
     */
    private @Nullable HeldLock acquire() {
        try {
            return Locks.of(caller.client())
                    .ttl(TTL)
                    .tryAcquire(LogCall.KEYS + "lock", Duration.ZERO)
                    .orElse(null);
        } catch (CairnException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    private CompletableFuture<Ending> append(HeldLock under) {
        String record = LogCall.KEYS + caller.unique();
        Txn txn = Txn.when(under.guard())
                .then(Op.append(log, record), Op.put(record, under.key().text()));
        Kv.Async kv = caller.client().kv().async();
        return caller.append(
                log, Way.GUARDED, List.of(record), 0, () -> kv.commit(txn).thenApply(GuardedAppender::position));
    }

    private static long position(Kv.TxnResult result) {
        return result.succeeded() ? ((Kv.AppendResult) result.results().get(0)).position() : 0;
    }

    @Override
    public void close() {
        if (lock != null) {
            lock.close();
        }
        caller.close();
    }
}
