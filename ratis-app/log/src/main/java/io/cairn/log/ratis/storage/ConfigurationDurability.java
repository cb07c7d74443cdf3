package io.cairn.log.ratis.storage;

import io.cairn.common.DurableFiles;
import io.cairn.statemachine.CrashPoint;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prevents a log purge from deleting the only copy of a configuration. Ratis writes each applied configuration to a
 * separate file but ignores write failures. If the entry were then purged, the next start would use a stale
 * configuration.
 */
public final class ConfigurationDurability {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationDurability.class);
    private static final long NONE = -1;

    private volatile @Nullable Path directory;

    private final AtomicLong applied = new AtomicLong(NONE);

    /** @param current Ratis' "current" directory of the group */
    public void watch(Path current) {
        directory = current;
    }

    /** Updates the checksum after Ratis tried to write its file. Like Ratis, tolerates failure: it is only a check. */
    public void written() {
        Path current = directory;
        try {
            if (current != null) {
                new ConfigurationFile(current).written();
            }
        } catch (IOException e) {
            LOG.warn("cannot write the checksum of {}: {}", ConfigurationFile.NAME, e.toString());
        }
    }

    /** A configuration entry was applied; its file should have been written just before. Apply thread. */
    public void applied(long raftIndex) {
        applied.set(raftIndex);
    }

    /** Records the startup configuration, whose entry may be purged before another is applied. Thread-safe. */
    public void known(long raftIndex) {
        applied.compareAndSet(NONE, raftIndex);
    }

    /** Blocks until the file with the last applied configuration is durable. Thread-safe. */
    public void ensureWritten(Path directory) throws IOException {
        long needed = applied.get();
        if (needed < 0) {
            return;
        }
        long written = new ConfigurationFile(directory).read().getIndex();
        if (written < needed) {
            throw new IOException(ConfigurationFile.NAME + " holds the configuration of entry " + (written + 1)
                    + ", not that of " + (needed + 1) + ": the log is not purged");
        }
        DurableFiles.sync(directory);
        CrashPoint.PURGE_ASKED.reached();
    }
}
