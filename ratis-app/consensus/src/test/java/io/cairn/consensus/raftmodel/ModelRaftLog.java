package io.cairn.consensus.raftmodel;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;

/** Models Ratis' log: segments that end when they are full or the term changes, and are purged only whole. */
public final class ModelRaftLog {
    public static final int SEGMENT_ENTRIES = 8;

    /** The current term. Ratis stores it and the vote next to the segments. */
    long term;

    long vote;

    private final List<LogEntryProto> entries = new ArrayList<>();

    /** The first index of each segment. The last segment is open. */
    private final List<Long> segments = new ArrayList<>();

    private long start;
    private long synced = -1;

    public long term() {
        return term;
    }

    public long start() {
        return start;
    }

    public long next() {
        return start + entries.size();
    }

    public long synced() {
        return synced;
    }

    /** Null if the log does not have it. */
    public LogEntryProto get(long index) {
        return index < start || index >= next() ? null : entries.get((int) (index - start));
    }

    /** Null if the log does not have it. */
    public TermIndex termIndex(long index) {
        LogEntryProto entry = get(index);
        return entry == null ? null : TermIndex.valueOf(entry);
    }

    void append(LogEntryProto entry) {
        if (entry.getIndex() != next()) {
            throw new IllegalStateException("entry " + entry.getIndex() + " would leave a gap after " + (next() - 1));
        }
        if (entries.isEmpty()
                || get(next() - 1).getTerm() != entry.getTerm()
                || next() - segments.get(segments.size() - 1) >= SEGMENT_ENTRIES) {
            segments.add(next());
        }
        entries.add(entry);
    }

    /** Makes the entries up to the index durable, and passes each newly durable entry to the consumer. */
    public void sync(long index, Consumer<LogEntryProto> durable) {
        while (synced < index) {
            durable.accept(get(++synced));
        }
    }

    /** Removes the entry at the index and all later ones. */
    public void truncate(long index) {
        entries.subList((int) (index - start), entries.size()).clear();
        segments.removeIf(first -> first >= index);
        synced = Math.min(synced, index - 1);
    }

    /** Removes the closed segments that end at or before the index. */
    public void purge(long index) {
        while (segments.size() > 1 && segments.get(1) <= index + 1) {
            segments.remove(0);
            entries.subList(0, (int) (segments.get(0) - start)).clear();
            start = segments.get(0);
        }
        synced = Math.max(synced, start - 1);
    }

    /** Drops all entries, and continues after a snapshot. */
    public void skipTo(long index) {
        entries.clear();
        segments.clear();
        start = index + 1;
        synced = index;
    }
}
