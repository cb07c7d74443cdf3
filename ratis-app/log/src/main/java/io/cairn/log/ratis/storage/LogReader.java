package io.cairn.log.ratis.storage;

import io.cairn.log.SnapshotControl.LogExtent;
import io.cairn.log.raft.EntryConsumer;
import io.cairn.log.ratis.convert.RaftIds;
import io.cairn.log.ratis.storage.LogContents.LogDamage;
import io.cairn.log.ratis.storage.LogFiles.Segment;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.command.BatchCodec.MalformedBatchException;
import io.cairn.statemachine.command.EntryCodec;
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
final class LogReader {
    static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

    private final LogFiles files;
    private final @Nullable EntryConsumer consumer;
    private final NavigableMap<Long, Long> terms = new TreeMap<>();
    private long first;
    private Position last = Position.START;

    /** @param consumer receives the entries; may be null */
    LogReader(LogFiles files, @Nullable EntryConsumer consumer) {
        this.files = files;
        this.consumer = consumer;
    }

    LogContents read(List<Segment> segments) throws IOException {
        LogDamage damage = null;
        for (int i = 0; i < segments.size() && damage == null; i++) {
            Segment segment = segments.get(i);
            Path file = files.file(segment);
            long begin = segment.extent().firstIndex();
            if (first != 0 && begin != last.index() + 1) {
                damage = new LogDamage(file, 0, last.index() + 1, "the log continues at entry " + begin, false);
            } else {
                damage = read(file, segment, i == segments.size() - 1);
            }
        }
        return new LogContents(first, last, terms, damage);
    }

    private @Nullable LogDamage read(Path path, Segment segment, boolean newest) throws IOException {
        byte[] file = Files.readAllBytes(path);
        LogExtent extent = segment.extent();
        long next = extent.firstIndex();
        boolean mayBeTorn = segment.open() && newest;
        int at = HEADER.length;
        if (!Arrays.equals(file, 0, Math.min(at, file.length), HEADER, 0, at)) {
            // A new segment contains only zeros until its header is written.
            boolean begun = mayBeTorn && TornTail.isZero(file, commonWithHeader(file), file.length);
            return begun ? null : new LogDamage(path, 0, next, "it has no header", false);
        }
        while (segment.open() ? !TornTail.isZero(file, at, file.length) : next <= extent.lastIndex()) {
            LogRecord frame = LogRecord.at(file, at);
            String defect = defect(frame, file, next);
            if (frame == null || defect != null) {
                boolean torn = mayBeTorn && new TornTail(file, last.term(), next).at(at);
                return new LogDamage(path, at, next, defect == null ? "there is no entry" : defect, torn);
            }
            deliver(frame.entry(file), new Position(frame.term(), next));
            at = frame.end();
            next++;
        }
        return null;
    }

    private @Nullable String defect(@Nullable LogRecord frame, byte[] file, long expected) {
        if (frame == null) {
            return "there is no entry";
        }
        if (!frame.isIntact(file)) {
            return "its checksum is wrong";
        }
        if (frame.index() != expected || frame.term() < last.term()) {
            return "there is entry " + frame.index() + " of term " + frame.term();
        }
        return null;
    }

    private static int commonWithHeader(byte[] file) {
        int same = Arrays.mismatch(file, HEADER);
        return same < 0 ? HEADER.length : same;
    }

    private void deliver(LogEntryProto entry, Position position) {
        if (first == 0) {
            first = position.index();
        }
        if (position.term() > last.term()) {
            terms.put(position.index(), position.term());
        }
        last = position;
        if (consumer != null) {
            deliver(entry, position, consumer);
        }
    }

    private static void deliver(LogEntryProto entry, Position position, EntryConsumer consumer) {
        if (entry.hasStateMachineLogEntry()) {
            var data = entry.getStateMachineLogEntry().getLogData();
            try {
                consumer.apply(position, EntryCodec.decode(data.asReadOnlyByteBuffer()), data.size());
            } catch (MalformedBatchException e) {
                throw new FaultException("entry " + position + " of the log: " + e.getMessage(), e);
            }
        } else if (entry.hasConfigurationEntry()) {
            consumer.configuration(position, RaftIds.configuration(entry.getConfigurationEntry()));
        } else {
            consumer.advance(position);
        }
    }
}
