package io.cairn.log.metrics;

import com.codahale.metrics.MetricRegistry;
import java.util.function.LongSupplier;

/** Metrics for snapshot transfers between peers. */
public final class TransferGauges {
    private TransferGauges() {}

    /**
     * Adds the counters to the registry. They are evaluated on read.
     *
     * @param fetched bytes fetched from other peers
     * @param reused bytes not fetched because they were already present
     * @param sent bytes sent to other peers
     */
    public static void register(MetricRegistry registry, LongSupplier fetched, LongSupplier reused, LongSupplier sent) {
        registry.register("cairn_transfer_fetched_bytes_total", new ComputedCounter(fetched));
        registry.register("cairn_transfer_reused_bytes_total", new ComputedCounter(reused));
        registry.register("cairn_transfer_sent_bytes_total", new ComputedCounter(sent));
    }
}
