package io.cairn.chaos.check;

import io.cairn.chaos.history.HistoryEntry.Healed;
import io.cairn.chaos.history.Invocation;
import java.time.Duration;
import java.util.List;

/** Checks that every peer serves requests again soon after all faults are healed. */
final class LivenessCheck implements Check {
    private final Duration limit;

    /** @param limit maximum time from healing until an operation issued after it is acknowledged */
    LivenessCheck(Duration limit) {
        this.limit = limit;
    }

    @Override
    public List<Violation> check(Evidence evidence) {
        Findings findings = new Findings("liveness");
        for (Healed healed : evidence.history().all(Healed.class)) {
            for (String peer : healed.peers()) {
                if (evidence.history().operations().stream().noneMatch(op -> showsRecovery(op, peer, healed))) {
                    findings.add(peer + " served nothing within " + limit + " after the faults were healed", healed);
                }
            }
        }
        return findings.all();
    }

    private boolean showsRecovery(Invocation operation, String peer, Healed healed) {
        return operation.peer().equals(peer)
                && operation.called() >= healed.at()
                && operation.returned() - healed.at() <= limit.toNanos()
                && Responses.isLinearizable(operation.request())
                && Responses.of(operation).isPresent();
    }
}
