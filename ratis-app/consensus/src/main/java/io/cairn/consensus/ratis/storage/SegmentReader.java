package io.cairn.consensus.ratis.storage;

import io.cairn.consensus.AppliedRaftLog;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;

/**
 * Reads applied entries from the files of a running log. Ratis would load a whole segment into its cache for one old
 * entry, and evict what the followers need.
 */
public final class SegmentReader implements AppliedRaftLog {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final int LENGTH_BYTES_MAX = 5;

    /**
     * The maximum number of attempts for one read. Between the listing and the read, a segment may be renamed because
     * it is full, and then purged.
     */
    private static final int ATTEMPTS = 3;

    /** The byte offset of the entry {@code index} in the segment whose first index is {@code segment}. */
    private record Cursor(long segment, long index, long offset) {}

    private final Supplier<RaftLogFiles> files;

    private final LongSupplier applied;

    /** Where the last read ended, so that the next one need not skip through the segment. */
    private volatile Cursor last = new Cursor(0, 0, 0);

    /**
     * @param applied the last index that the log has delivered. Up to that index, the files contain no conflicting
     *     entries, because an install deletes such files first.
     */
    public SegmentReader(Supplier<RaftLogFiles> files, LongSupplier applied) {
        this.files = files;

        this.applied = applied;
    }

    @Override
    public Page read(long firstIndex, long lastIndex, int bytes) throws IOException {
        for (int attempt = 1; ; attempt++) {
            long to = Math.min(lastIndex, applied.getAsLong());
            try {
                List<Segment> segments = files.get().segments(to);
                long from = Math.max(
                        firstIndex,
                        segments.isEmpty() ? to + 1 : segments.get(0).extent().firstIndex());
                return new Page(from, from > to ? List.of() : read(segmentWith(segments, from), from, to, bytes));
            } catch (NoSuchFileException moved) {
                if (attempt == ATTEMPTS) {
                    throw moved;
                }
            }
        }
    }

    private static Segment segmentWith(List<Segment> segments, long index) throws IOException {
        return segments.stream()
                .filter(segment -> segment.extent().firstIndex() <= index
                        && index <= segment.extent().lastIndex())
                .findFirst()
                .orElseThrow(() -> new NoSuchFileException("the Raft log has no file with entry " + index));
    }

    private List<StoredEntry> read(Segment segment, long from, long to, int bytes) throws IOException {
        Path file = files.get().file(segment);
        long first = segment.extent().firstIndex();
        Cursor known = last;
        Cursor start = known.segment() == first && known.index() <= from
                ? known
                : new Cursor(first, first, RaftLogReader.HEADER.length);
        long index = start.index();
        long offset = start.offset();
        List<StoredEntry> entries = new ArrayList<>();
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES)) {
            in.skipNBytes(offset);
            for (; index < from; index++) {
                int size = recordSize(in, file, index);
                in.skipNBytes(size);
                offset += size;
            }
            long end = offset + bytes;
            for (; index <= Math.min(to, segment.extent().lastIndex()) && offset < end; index++) {
                byte[] frame = in.readNBytes(recordSize(in, file, index));
                entries.add(decode(frame, file, index));
                offset += frame.length;
            }
        }
        last = new Cursor(first, index, offset);
        return entries;
    }

    /** Returns the size in bytes of the next {@link SegmentEntry}, without advancing the stream. */
    private static int recordSize(InputStream in, Path file, long index) throws IOException {
        in.mark(LENGTH_BYTES_MAX);
        int firstByte = in.read();
        int length = firstByte < 0 ? 0 : CodedInputStream.readRawVarint32(firstByte, in);
        if (length <= 0 || length > RaftLogFiles.ENTRY_BYTES_MAX) {
            throw corrupt(file, index);
        }
        in.reset();
        return CodedOutputStream.computeUInt32SizeNoTag(length) + length + SegmentEntry.CHECKSUM_BYTES;
    }

    private static StoredEntry decode(byte[] frame, Path file, long index) throws IOException {
        SegmentEntry record = SegmentEntry.at(frame, 0);
        if (record == null || !record.isIntact(frame) || record.index() != index) {
            throw corrupt(file, index);
        }
        LogEntryProto entry = record.entry(frame);
        return new StoredEntry(
                entry.getTerm(),
                entry.hasStateMachineLogEntry()
                        ? entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()
                        : null,
                entry.hasConfigurationEntry() ? RaftIds.configuration(entry.getConfigurationEntry()) : null);
    }

    private static IOException corrupt(Path file, long index) {
        return new IOException("entry " + index + " in " + file + " is corrupt");
    }
}
