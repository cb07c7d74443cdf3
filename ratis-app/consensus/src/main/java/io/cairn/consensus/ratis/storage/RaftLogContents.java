package io.cairn.consensus.ratis.storage;

import io.cairn.store.model.EntryId;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The readable contents of a Raft log on disk.
 *
 * @param first index of the first entry, or 0 if empty
 * @param last the last entry, or {@link EntryId#START} if empty
 * @param terms maps the first index of each term to that term
 * @param openBytes the length of the open segment up to the end of its last entry, or 0 if there is no such segment or
 *     it is corrupt
 * @param corruption the corruption that ended the read early, or null
 */
public record RaftLogContents(
        long first,
        EntryId last,
        NavigableMap<Long, Long> terms,
        long openBytes,
        @Nullable RaftLogCorruption corruption) {
    public RaftLogContents {
        terms = new TreeMap<>(terms);
    }

    /** Returns the term of an entry, or 0 if the Raft log does not contain it. */
    public long term(long index) {
        Map.Entry<Long, Long> run = terms.floorEntry(index);
        return run == null || index > last.index() ? 0 : run.getValue();
    }

    /**
     * The point at which an on-disk log becomes unreadable.
     *
     * @param file the affected file
     * @param offset offset of the first invalid byte
     * @param index 1-based index of the entry expected there
     * @param reason a human-readable description
     * @param torn whether a crash during a write or a truncation explains the corruption, so that the Raft log may be
     *     truncated here without losing an acknowledged entry
     */
    public record RaftLogCorruption(Path file, long offset, long index, String reason, boolean torn) {
        @Override
        public String toString() {
            return file + " at byte " + offset + ", where entry " + index + " should be: " + reason;
        }
    }
}
