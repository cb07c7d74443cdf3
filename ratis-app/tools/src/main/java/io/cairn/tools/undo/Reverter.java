package io.cairn.tools.undo;

import io.cairn.client.CairnException;
import io.cairn.client.Compare;
import io.cairn.client.DeleteOptions;
import io.cairn.client.GetOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.KeyValue;
import io.cairn.client.Kv;
import io.cairn.client.Kv.GetResult;
import io.cairn.client.Kv.OpResult;
import io.cairn.client.Kv.TxnResult;
import io.cairn.client.Op;
import io.cairn.client.PutOptions;
import io.cairn.client.Txn;
import io.cairn.common.Bytes;
import io.cairn.tools.Retry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Reverts differences, several per transaction. Each key has a nested transaction with its own condition, so a key that
 * has changed meanwhile does not block the other keys, and resending a transaction is harmless. Not thread-safe.
 */
final class Reverter {
    /**
     * The maximum number of keys per transaction. It is below the servers' default {@code --max-txn-ops}, which the
     * nested operations count against too.
     */
    private static final int BATCH_KEYS = 100;
    /**
     * The maximum size of the keys and values in a transaction. It is below the servers' default
     * {@code --max-request-bytes}.
     */
    private static final long BATCH_BYTES = 1 << 20;

    private final Kv kv;
    private final Retry retry;
    private final UndoListener listener;
    private final boolean force;
    private final boolean dryRun;
    private final List<KeyDiff> batch = new ArrayList<>();
    private final Map<RevertResult, Long> counts = new EnumMap<>(RevertResult.class);
    private long batchBytes;
    private long transactions;

    /** @param force whether to revert keys that {@link KeyDiff#changedTwice} */
    Reverter(Kv kv, Retry retry, UndoListener listener, boolean force, boolean dryRun) {
        this.kv = kv;
        this.retry = retry;
        this.listener = listener;
        this.force = force;
        this.dryRun = dryRun;
    }

    RevertTotals revert(KeyDiff.Source differences) throws IOException, InterruptedException {
        differences.sendTo(this::add);
        flush();
        return new RevertTotals(Collections.unmodifiableMap(counts), transactions);
    }

    private void report(Bytes key, RevertResult result) {
        counts.merge(result, 1L, Long::sum);
        listener.reverted(key, result);
    }

    private void add(KeyDiff diff) throws InterruptedException {
        if (diff.hasLease()) {
            report(diff.key(), RevertResult.LEASED);
        } else if (diff.changedTwice() && !force) {
            report(diff.key(), RevertResult.CHANGED_TWICE);
        } else {
            long bytes = (long) diff.key().length() + diff.before().value().length();
            if (batch.size() == BATCH_KEYS || batchBytes + bytes > BATCH_BYTES) {
                flush();
            }
            batch.add(diff);
            batchBytes += bytes;
        }
    }

    private void flush() throws InterruptedException {
        if (!batch.isEmpty()) {
            commit(batch);
            batch.clear();
            batchBytes = 0;
        }
    }

    private void commit(List<KeyDiff> diffs) throws InterruptedException {
        Txn txn = Txn.when()
                .then(diffs.stream()
                        .map(diff -> dryRun ? read(diff) : revert(diff))
                        .toArray(Op[]::new));
        try {
            List<OpResult> results = retry.untilResponse(() -> kv.commit(txn)).results();
            for (int i = 0; i < diffs.size(); i++) {
                report(diffs.get(i).key(), result(diffs.get(i), results.get(i)));
            }
            transactions++;
            listener.transactionEnded();
        } catch (CairnException e) {
            if (!Retry.exceedsLimit(e)) {
                throw e;
            }
            split(diffs);
        }
    }

    /** Retries the batch in two halves, for a server whose limits are lower than the defaults. */
    private void split(List<KeyDiff> diffs) throws InterruptedException {
        if (diffs.size() == 1) {
            report(diffs.get(0).key(), RevertResult.TOO_LARGE);
        } else {
            commit(diffs.subList(0, diffs.size() / 2));
            commit(diffs.subList(diffs.size() / 2, diffs.size()));
        }
    }

    private static Op read(KeyDiff diff) {
        return Op.get(KeyRange.key(diff.key()), GetOptions.DEFAULTS);
    }

    private static Op revert(KeyDiff diff) {
        Op write = KeyDiff.exists(diff.before())
                ? Op.put(diff.key(), diff.before().value(), PutOptions.DEFAULTS)
                : Op.delete(KeyRange.key(diff.key()), DeleteOptions.DEFAULTS);
        Compare unchanged = Compare.modRevision(
                diff.key(), Compare.Relation.EQUAL, diff.after().modRevision());
        return Op.txn(Txn.when(unchanged).then(write).otherwise(read(diff)));
    }

    private static RevertResult result(KeyDiff diff, OpResult response) {
        if (response instanceof TxnResult guarded) {
            return guarded.succeeded()
                    ? reverted(diff)
                    : result(diff, guarded.results().get(0));
        }
        KeyValue now = ((GetResult) response).first().orElse(KeyDiff.missing(diff.key()));
        if (now.modRevision() == diff.after().modRevision()) {
            return reverted(diff);
        }
        return KeyDiff.isSame(now, diff.before()) ? RevertResult.ALREADY_REVERTED : RevertResult.CHANGED_MEANWHILE;
    }

    private static RevertResult reverted(KeyDiff diff) {
        if (!KeyDiff.exists(diff.before())) {
            return RevertResult.DELETED;
        }
        return KeyDiff.exists(diff.after()) ? RevertResult.OVERWRITTEN : RevertResult.RESTORED;
    }
}
