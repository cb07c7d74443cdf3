package io.cairn.explorer;

import io.cairn.log.ReplicatedLog;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.store.BatchResult;
import io.cairn.statemachine.store.View;
import java.util.List;

/**
 * Checks a peer's configuration with every write that it applies. Polling would miss a wrong one that the next election
 * replaces, and would see the old one of a Ratis that is closed for an install.
 */
record ApplyObserver(String peer, ReplicatedLog log, ObservedLog observed, Observations observations)
        implements ReplicatedLog.Listener {
    @Override
    public void applied(long index, List<BatchResult> batches) {
        try (View view = log.local()) {
            Configuration raft = log.replica().raft().configuration();
            observed.checkConfiguration(
                    peer, raft, view.configuration(), view.position().index());
        }
    }

    @Override
    public void installed() {
        observations.count("snapshots installed");
    }
}
