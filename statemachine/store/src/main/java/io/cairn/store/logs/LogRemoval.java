package io.cairn.store.logs;

import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.LogGap;
import io.cairn.store.model.LogSelector;

/**
 * A trim or the deletion of a log.
 *
 * @param through the sequence number of the log's last record that is gone
 * @param gap what a reader that missed these records is told
 * @param timeMillis the time of that record; 0 if it was removed before cluster version 7, or if there is none
 */
record LogRemoval(long through, LogGap gap, long timeMillis) {
    static LogRemoval read(ByteReader in) {
        return new LogRemoval(in.readVarint(), LogGap.read(in), in.remaining() > 0 ? in.readVarint() : 0);
    }

    ByteWriter write(ByteWriter out) {
        gap.write(out.writeVarint(through));
        return timeMillis == 0 ? out : out.writeVarint(timeMillis);
    }

    /**
     * Whether a reader of these logs cannot go on. The reader of a single log ends with that log even if it has read
     * everything, since a new log with the same name has the same positions.
     */
    boolean stops(LogSelector logs, long after) {
        return logs.matches(gap.log()) && (through > after || gap.kind() == LogGap.Kind.DELETED && !logs.isPrefix());
    }
}
