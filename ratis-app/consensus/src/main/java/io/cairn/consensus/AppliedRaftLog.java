package io.cairn.consensus;

import io.cairn.store.model.Configuration;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log entries that this peer has applied and not yet purged. Reading them never delays a purge. Thread-safe.
 */
public interface AppliedRaftLog {
    /**
     * An entry as the Raft log stores it. It contains either commands, a configuration, or neither.
     *
     * @param commands the encoded commands; see {@link io.cairn.store.batch.EntryCodec}
     */
    record StoredEntry(
            long term,
            @Nullable ByteBuffer commands,
            @Nullable Configuration configuration) {}

    /** A possibly empty sequence of consecutive entries. */
    record Page(long firstIndex, List<StoredEntry> entries) {}

    /**
     * Reads a range of entries from disk. May return fewer entries than are available.
     *
     * @param firstIndex the first index to read; if it was purged, the page begins with the oldest remaining entry
     * @param bytes the page size at which no further entry is added
     * @throws IOException if the Raft log is corrupt
     */
    Page read(long firstIndex, long lastIndex, int bytes) throws IOException;
}
