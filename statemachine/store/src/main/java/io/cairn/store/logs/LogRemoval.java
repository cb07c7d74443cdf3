package io.cairn.store.logs;

import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogSelector;

/**
 * A trim or the deletion of a log.
 *
 * @param through the sequence number of the last removed record
 * @param gap the error to report to a reader that missed the removed records
 * @param timeMillis the time of the last removed record, or 0 if there is none or it was removed before cluster version
 *     7
 * @param trimmedAt for the deletion of an empty log from cluster version 10 on, the sequence number of its last trim, and otherwise 0
 */
record LogRemoval(long through, LogGap gap, long timeMillis, long trimmedAt) {
    LogRemoval(long through, LogGap gap, long timeMillis) {
        this(through, gap, timeMillis, 0);
    }

    static LogRemoval read(ByteReader in) {
        return new LogRemoval(
                in.readVarint(),
                LogGap.read(in),
                in.remaining() > 0 ? in.readVarint() : 0,
                in.remaining() > 0 ? in.readVarint() : 0);
    }

    ByteWriter write(ByteWriter out) {
        gap.write(out.writeVarint(through));
        if (trimmedAt != 0) {
            return out.writeVarint(timeMillis).writeVarint(trimmedAt);
        }
        return timeMillis == 0 ? out : out.writeVarint(timeMillis);
    }

    /** Returns this removal without the records after a sequence number. */
    LogRemoval upTo(long sequence) {
        return new LogRemoval(Math.min(through, sequence), gap, timeMillis);
    }

    /**
     * Returns whether this removal prevents a reader of these logs from continuing. Deleting a log stops a reader of
     * that single log even if it has read every record, because a new log with the same name reuses the positions.
     */
    boolean stops(LogSelector logs, long after) {
        return logs.matches(gap.log()) && (through > after || gap.kind() == LogGap.Kind.DELETED && !logs.isPrefix());
    }
}
