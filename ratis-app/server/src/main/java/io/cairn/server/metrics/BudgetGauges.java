package io.cairn.server.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.consensus.metrics.ComputedCounter;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.server.budget.Budget;
import io.cairn.server.budget.PortBudgets;

/** Gauges that show how much of each budget the clients of a port use. */
public final class BudgetGauges {
    private BudgetGauges() {}

    /** Adds the gauges to the registry. They are evaluated on read. */
    public static void register(MetricRegistry registry, PortBudgets port) {
        for (Budget budget : port.all()) {
            String[] labels = {port.port(), budget.name()};
            registry.<Gauge<?>>register(MetricFamily.BUDGET_USED_BYTES.series(labels), budget::used);
            registry.<Gauge<?>>register(MetricFamily.BUDGET_LIMIT_BYTES.series(labels), budget::limit);
            registry.register(
                    MetricFamily.BUDGET_SHORTAGES_TOTAL.series(labels), new ComputedCounter(budget::shortages));
        }
    }
}
