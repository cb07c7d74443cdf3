package io.cairn.store.command;

import java.util.List;

/**
 * The contents of one Raft log entry.
 *
 * @param timeMillis the time at which the leader created the entry, in milliseconds since the epoch
 */
public record Entry(long timeMillis, List<Batch> batches) {

    /**
     * Returns whether clients of the given peer may be waiting for this entry. That is the case if the entry contains a
     * batch from that peer, or if it appends records while the peer has subscribers.
     *
     * @param hasReaders false if no client of that peer is subscribed to a log
     */
    public boolean isAwaitedAt(long peer, boolean hasReaders) {
        for (Batch batch : batches) {
            if (batch.origin() == peer || hasReaders && appends(batch)) {
                return true;
            }
        }
        return false;
    }

    private static boolean appends(Batch batch) {
        for (Command command : batch.commands()) {
            if (Batch.unwrapped(command) instanceof Operation operation
                    && operation.contains(Operation.Append.class::isInstance)) {
                return true;
            }
        }
        return false;
    }
}
