package io.cairn.server.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.store.command.BatchResult;
import io.cairn.store.model.Outcome;

/** etcd's counters of the client operations executed on this peer's store, wherever they originated. */
public final class KvCounts {
    private final Counter puts;
    private final Counter deletes;
    private final Counter ranges;
    private final Counter txns;
    private final Counter leasesGranted;
    private final Counter leasesRevoked;

    public KvCounts(MetricRegistry registry) {
        puts = registry.counter(MetricFamily.ETCD_MVCC_PUT_TOTAL.series());
        deletes = registry.counter(MetricFamily.ETCD_MVCC_DELETE_TOTAL.series());
        ranges = registry.counter(MetricFamily.ETCD_MVCC_RANGE_TOTAL.series());
        txns = registry.counter(MetricFamily.ETCD_MVCC_TXN_TOTAL.series());
        leasesGranted = registry.counter(MetricFamily.ETCD_DEBUGGING_LEASE_GRANTED_TOTAL.series());
        leasesRevoked = registry.counter(MetricFamily.ETCD_DEBUGGING_LEASE_REVOKED_TOTAL.series());
    }

    /** Counts the outcomes of a batch that was applied here. Apply thread only. */
    public void add(BatchResult applied) {
        if (applied instanceof BatchResult.Executed executed) {
            executed.outcomes().forEach(this::add);
        }
    }

    /** Counts the outcome of a command that this peer applied, or of a read that it served. Thread-safe and cheap. */
    public void add(Outcome outcome) {
        if (outcome instanceof Outcome.Put) {
            puts.inc();
        } else if (outcome instanceof Outcome.Range) {
            ranges.inc();
        } else if (outcome instanceof Outcome.Deleted) {
            deletes.inc();
        } else if (outcome instanceof Outcome.Txn txn) {
            txns.inc();
            txn.outcomes().forEach(this::add);
        } else if (outcome instanceof Outcome.Submitted batch) {
            batch.outcomes().forEach(this::add);
        } else if (outcome instanceof Outcome.Granted) {
            leasesGranted.inc();
        } else if (outcome instanceof Outcome.Revoked) {
            leasesRevoked.inc();
        }
    }
}
