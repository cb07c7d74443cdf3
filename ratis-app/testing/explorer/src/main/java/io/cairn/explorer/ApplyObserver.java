package io.cairn.explorer;

import io.cairn.consensus.Consensus;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.command.BatchResult;
import io.cairn.store.model.Configuration;
import java.util.List;

/**
 * Checks a peer's configuration with every write that it applies. Polling would miss a wrong configuration that the
 * next election replaces, and would see an outdated configuration while Ratis is closed for a snapshot install. This
 * listener is also where a fault blocks the apply thread.
 */
record ApplyObserver(
        String peer,
        ReplicatedStore replicated,
        InjectedFaults injected,
        ObservedRaftLog observed,
        Observations observations)
        implements Consensus.Listener {
    @Override
    public void applied(long index, List<BatchResult> batches) {
        ClusterState applied = replicated.store().cluster();
        Configuration raft = replicated.consensus().replica().raft().configuration();
        observed.checkConfiguration(
                peer, raft, applied.configuration(), applied.lastEntry().index());
        injected.duringApply();
    }

    @Override
    public void installed() {
        observations.count("snapshots installed");
    }
}
