package io.cairn.consensus;

import io.cairn.store.model.Versions;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Raises the cluster version and the state machine's version to what all members can run. Thread-safe; never blocks. */
public interface UpgradeControl {
    /**
     * The result of checking an upgrade.
     *
     * @param target the highest versions that any member can run; equal to {@code active} if there is nothing to raise
     * @param obstacles a sentence for each member that blocks the upgrade
     */
    record Plan(Versions active, Versions target, List<String> obstacles) {
        public Plan {
            obstacles = List.copyOf(obstacles);
        }

        /** Returns whether there is a version to raise, and no member blocks the upgrade. */
        public boolean isReady() {
            return obstacles.isEmpty() && !target.equals(active);
        }
    }

    /** Queries all members and returns a plan, without changing anything. Fails with {@link UnavailableException}. */
    CompletableFuture<Plan> plan();

    /**
     * Computes a plan, and executes it if it {@linkplain Plan#isReady is ready}. Fails with
     * {@link UnavailableException}.
     */
    CompletableFuture<Plan> finalizeUpgrade();
}
