package io.cairn.log.time;

import io.cairn.log.propose.EntryStamps;
import io.cairn.log.raft.RefusedException;
import io.cairn.statemachine.ClusterVersion;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.Command;
import io.cairn.statemachine.command.Entry;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Stamps entries with the {@link ClusterClock}'s time, from the entry that ends cluster version 1.
 *
 * @param version the cluster version that this peer has applied
 */
public record ClockStamps(ClusterClock clock, IntSupplier version) implements EntryStamps {
    @Override
    public long timeMillis(List<Batch> batches) throws RefusedException {
        if (version.getAsInt() < ClusterVersion.LOGS) {
            // Never refused: a member that has just been rolled back would not tell its time.
            return hasUpgrade(batches) ? clock.millis().orElse(Entry.NO_TIME) : Entry.NO_TIME;
        }
        // The majority that is needed to commit the entry tells the time within one round trip.
        return clock.millis().orElseThrow(() -> new RefusedException(RefusedException.Reason.NOT_READY));
    }

    private static boolean hasUpgrade(List<Batch> batches) {
        for (Batch batch : batches) {
            for (Command command : batch.commands()) {
                if (command instanceof Command.Upgrade) {
                    return true;
                }
            }
        }
        return false;
    }
}
