package io.cairn.consensus.directory;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Locks files against other processes and against other code in this process. POSIX releases a process's lock when any
 * descriptor of the file is closed, so a file that is locked here is never opened a second time. Thread-safe.
 */
final class LockFiles {
    /**
     * The channels that hold a lock, by the file's identity. No other file can have that identity while the channel is
     * open.
     */
    private static final Map<Object, FileChannel> HELD = new HashMap<>();

    /**
     * The channels that failed to get a lock because another copy of Cairn in this JVM held it. Closing them would
     * release that copy's lock, so they stay open and the next attempt reuses them.
     */
    private static final Map<Attempt, FileChannel> REFUSED = new HashMap<>();

    private record Attempt(Object file, boolean shared) {}

    private LockFiles() {}

    /** Creates the file if needed. Returns the channel that holds the lock until it is closed, or null if the file is locked. */
    static @Nullable FileChannel tryExclusive(Path file) throws IOException {
        return tryLock(file, false, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /** Like {@link #tryExclusive}, but takes a shared lock, which needs no write permission. */
    static @Nullable FileChannel tryShared(Path file) throws IOException {
        return tryLock(file, true, StandardOpenOption.READ);
    }

    private static synchronized @Nullable FileChannel tryLock(Path file, boolean shared, OpenOption... options)
            throws IOException {
        HELD.values().removeIf(channel -> !channel.isOpen());
        FileChannel refused = null;
        if (Files.exists(file)) {
            if (HELD.containsKey(identity(file))) {
                return null;
            }
            refused = REFUSED.remove(new Attempt(identity(file), shared));
        }
        FileChannel channel = refused == null ? FileChannel.open(file, options) : refused;
        try {
            if (channel.tryLock(0, Long.MAX_VALUE, shared) != null) {
                HELD.put(identity(file), channel);
                return channel;
            }
        } catch (OverlappingFileLockException otherClassLoader) {
            REFUSED.put(new Attempt(identity(file), shared), channel);
            return null;
        } catch (IOException e) {
            channel.close();
            throw e;
        }
        channel.close();
        return null;
    }

    private static Object identity(Path file) throws IOException {
        Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        return key == null ? file.toRealPath() : key;
    }
}
