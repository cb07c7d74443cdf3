package io.cairn.statemachine.command;

import java.util.List;

/**
 * What one entry of the Raft log holds.
 *
 * @param timeMillis when the leader made it, since the epoch; {@link #NO_TIME} at cluster version 1
 */
public record Entry(long timeMillis, List<Batch> batches) {
    public static final long NO_TIME = 0;
}
