package io.cairn.log.bootstrap;

import io.cairn.log.StartRefusedException;
import io.cairn.log.ratis.storage.LogContents;
import io.cairn.log.ratis.storage.LogContents.LogDamage;
import io.cairn.log.ratis.storage.LogFiles;
import io.cairn.statemachine.Position;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log that was validated before Ratis reads it. Ratis would reject an entry torn by a power loss without suggesting a fix,
 * and would silently drop some acknowledged entries.
 *
 * @param end index of the last entry, or the index preceding an empty log; 0 if there is no log
 */
record CheckedLog(LogContents contents, long end) {
    private static final Logger LOG = LoggerFactory.getLogger(CheckedLog.class);

    /**
     * Truncates an unacknowledged torn tail, completes an interrupted purge, and rejects any other corruption.
     *
     * @param covered the last index in the store or in a snapshot
     */
    static CheckedLog check(DataDirectory directory, LogFiles files, long covered)
            throws IOException, StartRefusedException {
        if (files.exists()) {
            files.endPurge(covered);
        }
        LogContents contents = files.read(covered, null);
        LogDamage damage = contents.damage();
        long start = files.exists() ? files.firstIndex() : 0;
        long end = Math.max(contents.last().index(), start - 1);
        if (damage == null) {
            return new CheckedLog(contents, end);
        }
        // A committed entry was synced, so damage to it cannot be a torn write.
        if (!damage.torn() || damage.index() <= Math.max(covered, files.commitIndex())) {
            throw new StartRefusedException("the log is damaged where it may have been acknowledged: " + damage
                    + ". Nothing was changed, and without it this peer must not vote. " + directory.remedy());
        }
        LOG.warn("truncating a torn, unacknowledged write left by a power loss or a kill: {}", damage);
        files.cut(damage);
        return new CheckedLog(contents, end);
    }

    /**
     * False if it ends before the snapshot, or has another entry in the place of the snapshot's last: its entries were then never
     * committed, and this peer must not pass them on when it leads (Raft, figure 13).
     */
    boolean leadsTo(Position snapshot) {
        long term = contents.term(snapshot.index());
        return end >= snapshot.index() && (term == 0 || term == snapshot.term());
    }
}
