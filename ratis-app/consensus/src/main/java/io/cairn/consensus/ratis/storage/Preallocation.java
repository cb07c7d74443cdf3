package io.cairn.consensus.ratis.storage;

import io.cairn.consensus.SnapshotControl.RaftLogExtent;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.util.List;

/**
 * Extends the open segment to its full size. Ratis writes zeros ahead of every entry that would pass the end of the
 * file, and so writes each byte twice. That pays off for small entries, whose fsync then has no blocks to allocate and
 * takes 60% as long. For large entries the segment is extended as a sparse file instead, whose hole also reads as
 * zeros.
 */
public record Preallocation(RaftLogFiles files, long segmentBytes) {
    /**
     * The number of bytes that Ratis itself fills with zeros before the first flush, unless the first entry is larger.
     */
    public static final long INITIAL_BYTES = 64 << 10;

    /**
     * The size from which an entry counts as large. At this size, writing an entry twice costs more than allocating its
     * blocks.
     */
    static final long LARGE_ENTRY_BYTES = 32 << 10;

    /** Extends the open segment. Call on Ratis' log thread, before the first fsync of a segment. */
    public void extendOpenSegment() throws IOException {
        List<Segment> segments = files.segments(0);
        int last = segments.size() - 1;
        if (last < 0 || !segments.get(last).open()) {
            return;
        }
        try (RandomAccessFile file =
                new RandomAccessFile(files.file(segments.get(last)).toFile(), "rw")) {
            if (last > 0 && hasLargeEntries(segments.get(last - 1).extent())) {
                file.setLength(Math.max(file.length(), segmentBytes));
            } else {
                fill(file);
            }
        }
    }

    private static boolean hasLargeEntries(RaftLogExtent closed) {
        return closed.bytes() >= LARGE_ENTRY_BYTES * (closed.lastIndex() - closed.firstIndex() + 1);
    }

    private void fill(RandomAccessFile file) throws IOException {
        byte[] zeros = new byte[(int) INITIAL_BYTES];
        file.seek(file.length());
        for (long left = segmentBytes - file.length(); left > 0; left -= zeros.length) {
            file.write(zeros, 0, (int) Math.min(left, zeros.length));
        }
    }
}
