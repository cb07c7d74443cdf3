package io.cairn.chaos.check;

import com.google.protobuf.ByteString;
import io.cairn.chaos.check.Register.RegisterStep;
import io.cairn.chaos.history.HistoryEntry;
import io.cairn.chaos.history.Invocation;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks linearizability per key, without trusting revisions. The operations on each key must have an order that
 * explains every response and respects real time. If no response shows what a write changed, for example after a
 * timeout, the check takes the changes from the store's watch events. It uses those events for nothing else.
 *
 * <p>The search is fast only with few clients and operations, so a key that exceeds the limits is a bug in the
 * workload. A key for which the search is undecided counts as a violation.
 */
final class RegisterCheck implements Check {
    /** The maximum number of clients per key. The search space explodes with more concurrent clients. */
    private static final int CLIENTS_MAX = 8;

    private static final int OPERATIONS_MAX = 200;

    private final ByteString prefix;

    /** @param prefix the prefix of the keys to check, or empty for all */
    RegisterCheck(ByteString prefix) {
        this.prefix = prefix;
    }

    @Override
    public List<Violation> check(Evidence evidence) {
        Findings findings = new Findings("register");
        for (Map.Entry<ByteString, List<RegisterStep>> key :
                RegisterSteps.of(evidence, prefix).entrySet()) {
            check(ShortFormat.text(key.getKey()), key.getValue(), findings);
        }
        return findings.all();
    }

    private static void check(String key, List<RegisterStep> steps, Findings findings) {
        long clients = steps.stream()
                .map(RegisterStep::operation)
                .filter(Objects::nonNull)
                .mapToInt(Invocation::client)
                .distinct()
                .count();
        if (clients > CLIENTS_MAX || steps.size() > OPERATIONS_MAX) {
            findings.add("undecided: " + clients + " clients and " + steps.size() + " operations on " + key);
            return;
        }
        Linearization search = new Linearization(steps);
        switch (search.search()) {
            case LEGAL -> {}
            case UNDECIDED -> findings.add("undecided: the search exceeded its limit on " + key);
            case ILLEGAL -> {
                Invocation stuck = search.stuck().operation();
                HistoryEntry[] entries = stuck == null ? new HistoryEntry[0] : new HistoryEntry[] {stuck};
                findings.add("no order of the operations on " + key + " explains the responses", entries);
            }
        }
    }
}
