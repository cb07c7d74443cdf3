package io.cairn.consensus.ratis.storage;

import io.cairn.consensus.SnapshotControl.RaftLogExtent;
import io.cairn.consensus.raft.EntryConsumer;
import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.storage.RaftLogContents.RaftLogCorruption;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import io.cairn.consensus.ratis.storage.SyncedIndexFile.Synced;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.command.MalformedBatchException;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * Reads the log of a stopped peer without modifying it. Ratis' own reader drops too much: the rest of a truncated
 * closed segment, and any segment whose first bytes were lost.
 */
final class RaftLogReader {
    static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

    private final RaftLogFiles files;
    private final Synced synced;
    private final @Nullable EntryConsumer consumer;
    private final NavigableMap<Long, Long> terms = new TreeMap<>();
    private long first;
    private long openBytes;
    private EntryId last = EntryId.START;

    /** @param consumer receives the entries; may be null */
    RaftLogReader(RaftLogFiles files, Synced synced, @Nullable EntryConsumer consumer) {
        this.files = files;
        this.synced = synced;
        this.consumer = consumer;
    }

    RaftLogContents read(List<Segment> segments) throws IOException {
        RaftLogCorruption corruption = null;
        for (int i = 0; i < segments.size() && corruption == null; i++) {
            Segment segment = segments.get(i);
            Path file = files.file(segment);
            long begin = segment.extent().firstIndex();
            if (first != 0 && begin != last.index() + 1) {
                long next = last.index() + 1;
                boolean torn = begin > next && wasBeingTruncated(next);
                corruption = new RaftLogCorruption(file, 0, next, "the Raft log continues at entry " + begin, torn);
            } else {
                corruption = read(file, segment, i == segments.size() - 1);
            }
        }
        return new RaftLogContents(first, last, terms, openBytes, corruption);
    }

    private @Nullable RaftLogCorruption read(Path path, Segment segment, boolean newest) throws IOException {
        byte[] file = Files.readAllBytes(path);
        RaftLogExtent extent = segment.extent();
        long next = extent.firstIndex();
        int at = HEADER.length;
        if (!Arrays.equals(file, 0, Math.min(at, file.length), HEADER, 0, at)) {
            // A new segment contains only zeros until its header is written.
            boolean begun = segment.open() && newest && TornTail.isZero(file, commonWithHeader(file), file.length);
            return begun ? null : new RaftLogCorruption(path, 0, next, "it has no header", false);
        }
        while (segment.open() ? !TornTail.isZero(file, at, file.length) : next <= extent.lastIndex()) {
            SegmentEntry frame = SegmentEntry.at(file, at);
            String defect = defect(frame, file, next);
            if (frame == null || defect != null) {
                boolean torn = segment.open()
                        ? newest
                                && next > synced.indexUnlessAfter(last.term())
                                && new TornTail(file, last.term(), next).at(at)
                        : at == file.length && next > extent.firstIndex() && wasBeingTruncated(next);
                return new RaftLogCorruption(path, at, next, defect == null ? "there is no entry" : defect, torn);
            }
            EntryId entryId = new EntryId(frame.term(), next);
            record(entryId);
            if (consumer != null) {
                deliver(frame.entry(file), entryId, consumer);
            }
            at = frame.end();
            next++;
        }
        openBytes = segment.open() && newest ? at : 0;
        return null;
    }

    /**
     * Returns whether a crash interrupted a truncation that covers this index. Ratis truncates in several steps. It
     * deletes the later closed segments, then the open segment, then shortens the segment that stays, and renames it. A
     * crash in between leaves a gap, or a file whose name includes entries that it no longer contains.
     */
    private boolean wasBeingTruncated(long index) {
        return synced.truncating() && index > synced.index();
    }

    private @Nullable String defect(@Nullable SegmentEntry frame, byte[] file, long expected) {
        if (frame == null) {
            return "there is no entry";
        }
        if (!frame.isIntact(file)) {
            return "its checksum is wrong";
        }
        if (frame.index() != expected || frame.term() < last.term()) {
            return "found entry " + frame.index() + " of term " + frame.term();
        }
        return null;
    }

    private static int commonWithHeader(byte[] file) {
        int same = Arrays.mismatch(file, HEADER);
        return same < 0 ? HEADER.length : same;
    }

    private void record(EntryId entryId) {
        if (first == 0) {
            first = entryId.index();
        }
        if (entryId.term() > last.term()) {
            terms.put(entryId.index(), entryId.term());
        }
        last = entryId;
    }

    private static void deliver(LogEntryProto entry, EntryId entryId, EntryConsumer consumer) {
        if (entry.hasStateMachineLogEntry()) {
            var data = entry.getStateMachineLogEntry().getLogData();
            try {
                consumer.apply(entryId, EntryCodec.decode(data.asReadOnlyByteBuffer()), data.size());
            } catch (MalformedBatchException e) {
                throw new FaultException("entry " + entryId + " of the Raft log: " + e.getMessage(), e);
            }
        } else if (entry.hasConfigurationEntry()) {
            consumer.configuration(entryId, RaftIds.configuration(entry.getConfigurationEntry()));
        } else {
            consumer.advance(entryId);
        }
    }
}
