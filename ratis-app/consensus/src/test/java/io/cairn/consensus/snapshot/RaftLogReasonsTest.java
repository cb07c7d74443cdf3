package io.cairn.consensus.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.consensus.SnapshotControl.RaftLogExtent;
import io.cairn.consensus.SnapshotControl.SegmentStatus;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** In these tests, snapshots cover the entries up to index 100. */
class RaftLogReasonsTest {
    private final RaftLogReasons reasons = new RaftLogReasons(
            100,
            List.of(
                    new RaftLogHolds.Hold(70, "transfer to n2: it waits"),
                    new RaftLogHolds.Hold(60, "transfer to n3: it waits")),
            104L << 20,
            Optional.empty());

    private SegmentStatus explain(long first, long last, boolean open) {
        return reasons.explain(new Segment(new RaftLogExtent(first, last, 10), open));
    }

    @Test
    void shouldNameTheLowestHoldOnASegment() {
        SegmentStatus part = explain(65, 80, false);
        assertEquals("transfer", part.heldBy());
        assertEquals(
                "transfer to n3: it waits; retained until it has caught up or the Raft log reaches 104 MiB",
                part.reason());
    }

    @Test
    void shouldNotAttributeUnheldSegmentsToATransfer() {
        assertEquals("retained", explain(51, 60, false).heldBy());
        assertEquals("snapshot", explain(90, 101, false).heldBy());
        assertEquals("open", explain(102, 110, true).heldBy());
    }
}
