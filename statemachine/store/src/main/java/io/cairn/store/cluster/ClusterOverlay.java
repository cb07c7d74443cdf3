package io.cairn.store.cluster;

import io.cairn.store.command.Scope;
import io.cairn.store.model.Outcome;
import java.util.function.UnaryOperator;

/** The cluster metadata while one entry is applied. A command replaces it as its last step, so it needs no rollback. */
public final class ClusterOverlay {
    private ClusterMetadata metadata;

    public ClusterOverlay(ClusterMetadata before) {
        this.metadata = before;
    }

    public ClusterMetadata metadata() {
        return metadata;
    }

    /** Changes the metadata of an entry, and returns the outcome of a command that has no result of its own. */
    static Outcome change(Scope scope, UnaryOperator<ClusterMetadata> change) {
        ClusterOverlay cluster = scope.get(ClusterOverlay.class);
        cluster.metadata = change.apply(cluster.metadata);
        return new Outcome.Published(scope.revision());
    }
}
