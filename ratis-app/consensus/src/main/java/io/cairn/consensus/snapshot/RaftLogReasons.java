package io.cairn.consensus.snapshot;

import io.cairn.consensus.SnapshotControl.RaftLogExtent;
import io.cairn.consensus.SnapshotControl.SegmentStatus;
import io.cairn.consensus.SnapshotFailure;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Explains why each Raft log segment is still on disk.
 *
 * @param covered index of the newest snapshot
 * @param holds holds of peers that need more of the Raft log
 * @param holdLimitBytes the Raft log size at which holds are ignored
 */
record RaftLogReasons(
        long covered, List<RaftLogHolds.Hold> holds, long holdLimitBytes, Optional<SnapshotFailure> failure) {
    private static final long MIB = 1 << 20;

    SegmentStatus explain(Segment segment) {
        RaftLogExtent extent = segment.extent();
        if (segment.open()) {
            return new SegmentStatus(extent, "open", "the segment that is being written");
        }
        if (failure.isPresent()) {
            return new SegmentStatus(
                    extent, "snapshot", "the peer " + failure.get().describe());
        }
        if (extent.lastIndex() > covered) {
            return new SegmentStatus(
                    extent, "snapshot", "holds entries newer than the newest snapshot, which is at " + covered);
        }
        return holder(extent)
                .map(hold -> new SegmentStatus(
                        extent,
                        hold.holder(),
                        hold.reason() + "; retained until it has caught up or the Raft log reaches "
                                + holdLimitBytes / MIB + " MiB"))
                .orElse(new SegmentStatus(
                        extent,
                        "retained",
                        "retained for lagging followers until the next snapshot, or until the Raft log needs"
                                + " the space"));
    }

    /** Returns the hold with the lowest index that needs this segment. */
    private Optional<RaftLogHolds.Hold> holder(RaftLogExtent extent) {
        return holds.stream()
                .filter(hold -> hold.index() < extent.lastIndex())
                .min(Comparator.comparingLong(RaftLogHolds.Hold::index));
    }
}
