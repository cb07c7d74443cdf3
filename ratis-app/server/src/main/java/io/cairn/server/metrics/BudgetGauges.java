package io.cairn.server.metrics;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.consensus.metrics.ComputedCounter;
import io.cairn.consensus.metrics.MetricName;
import io.cairn.server.budget.Budget;
import io.cairn.server.budget.PortBudgets;

/** How much of each budget the clients of a port hold. */
public final class BudgetGauges {
    private BudgetGauges() {}

    /** Adds the gauges to the registry. They are evaluated on read. */
    public static void register(MetricRegistry registry, PortBudgets port) {
        for (Budget budget : port.all()) {
            String[] labels = {"port", port.port(), "budget", budget.name()};
            registry.<Gauge<?>>register(MetricName.of("cairn_budget_used_bytes", labels), budget::used);
            registry.<Gauge<?>>register(MetricName.of("cairn_budget_limit_bytes", labels), budget::limit);
            registry.register(
                    MetricName.of("cairn_budget_shortages_total", labels), new ComputedCounter(budget::shortages));
        }
    }
}
