package io.cairn.consensus.directory;

import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Read-only access to a stopped peer's data directory. No peer can start on it while it is open. */
public final class SurvivingDirectory implements AutoCloseable {
    private final Path path;
    private final Identity identity;
    private final @Nullable FileChannel lockFile;

    private SurvivingDirectory(Path path, Identity identity, @Nullable FileChannel lockFile) {
        this.path = path;
        this.identity = identity;
        this.lockFile = lockFile;
    }

    /**
     * Opens the directory and takes a shared lock on it.
     *
     * @throws StartRefusedException if the directory is in use, is not a data directory, or has no readable identity
     */
    public static SurvivingDirectory open(Path path) throws IOException, StartRefusedException {
        IdentityFile file = new IdentityFile(path);
        if (!Files.isDirectory(path) || !file.exists()) {
            throw new StartRefusedException(
                    path + " is not the data directory of a peer: it has no file named identity");
        }

        FileChannel lockFile = lock(path);
        try {
            return new SurvivingDirectory(path, file.read(), lockFile);
        } catch (IOException | StartRefusedException e) {
            if (lockFile != null) {
                lockFile.close();
            }
            throw e;
        }
    }

    /**
     * Takes a shared lock, which needs no write permission and conflicts with a running peer's lock. Returns null if
     * there is no lock file.
     */
    private static @Nullable FileChannel lock(Path path) throws IOException, StartRefusedException {
        Path lock = path.resolve(DataDirectory.LOCK);
        if (!Files.exists(lock)) {
            return null;
        }
        FileChannel channel = LockFiles.tryShared(lock);
        if (channel == null) {
            throw new StartRefusedException("a peer runs on " + path + ": stop it first");
        }
        return channel;
    }

    public Path path() {
        return path;
    }

    public Identity identity() {
        return identity;
    }

    /** Returns whether a {@link DivergenceMarker} requires the store and the snapshots to be replaced. */
    public boolean hasDiverged() {
        return Files.exists(path.resolve(DataDirectory.DIVERGENCE_MARKER));
    }

    /**
     * Returns the reason that {@link DataDirectory#markHistoryConflict} has recorded, which may be empty. Returns null if
     * there is no such marker.
     */
    public @Nullable String historyConflictReason() throws IOException {
        Path marker = path.resolve(DataDirectory.HISTORY_CONFLICT);
        return Files.exists(marker) ? new String(Files.readAllBytes(marker), StandardCharsets.UTF_8) : null;
    }

    public RaftLogFiles raftLog() {
        return RatisLog.files(path.resolve(DataDirectory.RAFT), identity.clusterId());
    }

    public Path store() {
        return path.resolve(DataDirectory.STORE);
    }

    public Path snapshots() {
        return path.resolve(DataDirectory.SNAPSHOTS);
    }

    public Path incoming() {
        return path.resolve(DataDirectory.INCOMING);
    }

    @Override
    public void close() throws IOException {
        if (lockFile != null) {
            lockFile.close();
        }
    }
}
