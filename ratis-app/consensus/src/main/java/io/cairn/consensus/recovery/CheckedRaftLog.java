package io.cairn.consensus.recovery;

import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.ratis.storage.RaftLogContents;
import io.cairn.consensus.ratis.storage.RaftLogContents.RaftLogCorruption;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Raft log that was validated before Ratis reads it. Ratis would reject an entry torn by a power loss without
 * suggesting a fix, and would silently drop some acknowledged entries.
 *
 * @param end index of the last entry, or the index preceding an empty Raft log; 0 if there is no Raft log
 */
record CheckedRaftLog(RaftLogContents contents, long end) {
    private static final Logger LOG = LoggerFactory.getLogger(CheckedRaftLog.class);

    /**
     * Truncates an unacknowledged torn tail, completes an interrupted purge, purges corrupt segments that the peer no
     * longer needs, and rejects any other corruption. The entries that remain are durable on return.
     *
     * @param covered the last index in the store or in a snapshot
     * @param purgeable the oldest segments, which end before the last entry of a durable store or snapshot. That entry
     *     must remain, because its term shows whether the later entries conflict with the store or snapshot.
     */
    static CheckedRaftLog check(DataDirectory directory, RaftLogFiles files, long covered, List<Segment> purgeable)
            throws IOException, StartRefusedException {
        if (files.exists()) {
            files.completePurge(covered);
        }
        RaftLogContents contents = readPurgingCorruptSegments(files, covered, purgeable);
        RaftLogCorruption corruption = contents.corruption();
        long end = files.end(contents);
        if (corruption != null) {
            cutTornTail(directory, files, corruption, covered);
        }
        if (files.exists()) {
            // The recovery of the term and vote cannot read past a corrupt segment, which this startup or an
            // interrupted one may have purged.
            files.raiseTerm(contents.last().term());
            files.sync(end, contents.last().term());
            files.trimPadding(contents);
        }
        return new CheckedRaftLog(contents, end);
    }

    private static RaftLogContents readPurgingCorruptSegments(RaftLogFiles files, long covered, List<Segment> purgeable)
            throws IOException {
        RaftLogContents contents = files.read(covered, null);
        while (contents.corruption() != null && files.purgeCorrupt(contents.corruption(), purgeable)) {
            LOG.warn(
                    "purged a corrupt segment of the Raft log, which this peer no longer needs: {}",
                    contents.corruption());
            contents = files.read(covered, null);
        }
        return contents;
    }

    private static void cutTornTail(
            DataDirectory directory, RaftLogFiles files, RaftLogCorruption corruption, long covered)
            throws IOException, StartRefusedException {
        // A committed entry was synced, so corruption in it cannot be a torn write.
        if (!corruption.torn() || corruption.index() <= Math.max(covered, files.commitIndex())) {
            throw new StartRefusedException("the Raft log is corrupt in a possibly acknowledged entry: " + corruption
                    + ". The file was not changed. This peer must not vote without that entry. " + directory.remedy());
        }
        LOG.warn("truncating a torn, unacknowledged write left by a power loss or a kill: {}", corruption);
        files.cut(corruption);
    }

    /**
     * Returns whether the Raft log is consistent with the snapshot. Returns false if the Raft log ends before the
     * snapshot, or has a different entry at the snapshot's last index. In the second case, the conflicting entries were
     * never committed, and this peer must not replicate them as the leader (Raft, figure 13).
     */
    boolean leadsTo(EntryId snapshot) {
        long term = contents.term(snapshot.index());
        return end >= snapshot.index() && (term == 0 || term == snapshot.term());
    }
}
