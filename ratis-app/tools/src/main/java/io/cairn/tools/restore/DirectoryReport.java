package io.cairn.tools.restore;

import io.cairn.consensus.directory.Identity;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * What the data directory of a stopped peer holds.
 *
 * @param phase the peer's membership phase, such as {@code joining}, {@code started} or {@code removed}
 * @param term the last term that the peer persisted
 * @param unsettled the number of entries that may or may not have been acknowledged
 * @param lacks the number of entries that the most advanced directory has and this directory lacks
 * @param raftLogLost whether the peer may have acknowledged entries that its Raft log no longer has
 * @param usable whether a cluster can be recovered from the directory
 * @param problems one line for each part that is unreadable, lost or wrong
 */
public record DirectoryReport(
        Path path,
        Peer peer,
        String phase,
        long term,
        Extent extent,
        long unsettled,
        long lacks,
        boolean raftLogLost,
        boolean usable,
        List<String> problems) {
    public record Peer(String name, long memberId, long clusterId) {}

    /**
     * How far the Raft log, the state and the snapshots of a directory reach. The index of a missing part is 0.
     *
     * @param lastTerm the term of the last entry that can be recovered
     * @param lastIndex the index of the last entry that can be recovered
     * @param revision the revision of the state at the applied index
     */
    public record Extent(
            long lastTerm, long lastIndex, long firstIndex, long appliedIndex, long snapshotIndex, long revision) {}

    static DirectoryReport of(Survivor one, Survivors all) {
        Identity identity = one.directory().identity();
        return new DirectoryReport(
                one.directory().path(),
                new Peer(one.name(), one.id(), identity.clusterId()),
                identity.phase().name().toLowerCase(Locale.ROOT),
                Math.max(0, one.term()),
                new Extent(
                        one.end().term(),
                        one.end().index(),
                        one.raftLog().first(),
                        one.state().lastEntry().index(),
                        one.snapshotIndex(),
                        one.state().revision()),
                Math.max(0, one.end().index() - all.committedIndex()),
                one.isUsable() ? all.missingEntries(one) : 0,
                one.raftLogLost(),
                one.isUsable(),
                one.problems());
    }
}
