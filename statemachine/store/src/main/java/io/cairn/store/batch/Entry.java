package io.cairn.store.batch;

import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.Trait;
import io.cairn.store.logs.Append;
import java.util.List;
import java.util.function.Predicate;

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
            if (batch.origin() == peer || hasReaders && appends(batch, log -> true)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the entry may append to one of these logs. The state machine and its timers can append to any log. */
    public boolean mayAppendTo(Predicate<String> logs) {
        for (Batch batch : batches) {
            if (appends(batch, logs) || batch.has(Trait.CALLS_MACHINE) || batch.has(Trait.HOUSEKEEPING)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of commands in all batches. */
    public int commands() {
        int commands = 0;
        for (Batch batch : batches) {
            commands += batch.commands().size();
        }
        return commands;
    }

    private static boolean appends(Batch batch, Predicate<String> logs) {
        for (Envelope sent : batch.commands()) {
            if (Append.isIn(sent.command(), logs)) {
                return true;
            }
        }
        return false;
    }
}
