package io.cairn.consensus;

import io.cairn.store.model.Configuration;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The entries that this peer has applied and not yet purged. Reading them never delays a purge. Thread-safe. */
public interface AppliedRaftLog {
    /**
     * An entry as the log stores it. It has commands, a configuration or neither.
     *
     * @param commands see {@link io.cairn.store.command.EntryCodec}
     */
    record StoredEntry(
            long term,
            @Nullable ByteBuffer commands,
            @Nullable Configuration configuration) {}

    /** Consecutive entries; may be none. */
    record Page(long firstIndex, List<StoredEntry> entries) {}

    /**
     * Reads from the disk, and may return fewer entries than there are.
     *
     * @param firstIndex if it was purged, the page begins with the oldest entry that is left
     * @param bytes no further entry is added once the page has this size
     * @throws IOException if the log is damaged
     */
    Page read(long firstIndex, long lastIndex, int bytes) throws IOException;
}
