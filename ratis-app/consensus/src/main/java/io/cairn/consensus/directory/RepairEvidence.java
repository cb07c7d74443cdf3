package io.cairn.consensus.directory;

import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The files that the last repair replaced, and the reason for the repair. While the evidence exists and is less than a
 * day old, the peer does not repair itself again: repeated repairs would hide a bad disk or a bug.
 */
public record RepairEvidence(Path directory) {
    static final String NAME = "evidence";

    private static final String REASON = "reason";
    private static final String SUPERSEDED = "superseded";
    private static final Duration REPAIR_INTERVAL = Duration.ofDays(1);

    /** Returns the location of the evidence in a data directory. The evidence need not exist. */
    public static RepairEvidence in(Path dataDirectory) {
        return new RepairEvidence(dataDirectory.resolve(NAME));
    }

    /** Returns the time at which the corruption was found; empty if there is no evidence. */
    public Optional<Instant> time() {
        try {
            return Optional.of(
                    Files.getLastModifiedTime(directory.resolve(REASON)).toInstant());
        } catch (IOException none) {
            return Optional.empty();
        }
    }

    /** Like {@link #time}, but empty once the peer may repair itself again. */
    public Optional<Instant> recentTime() {
        return time().filter(last -> Duration.between(last, Instant.now()).abs().compareTo(REPAIR_INTERVAL) < 0);
    }

    /** Explains why a repair is not allowed now, and what to do; null if a repair is allowed. */
    @Nullable
    public String obstacle() {
        return recentTime()
                .map(last -> "This peer was already repaired at " + last.truncatedTo(ChronoUnit.SECONDS)
                        + ", and repairs itself only once a day. Check its disk and memory; then move or delete "
                        + directory + ", and start it again")
                .orElse(null);
    }

    /**
     * Deletes the evidence of the previous repair, and writes the reason for the new repair into the store that is
     * about to be set aside.
     */
    public void begin(Path store, String reason) throws IOException {
        replaceEvidence(store.resolve(REASON), reason);
    }

    /**
     * Like {@link #begin}, but for a store that is intact. This does not count as a repair. It keeps the reason and the
     * {@link #time} of a recent repair, so that the limit of one repair per day still applies.
     */
    public void beginWithoutCorruption(Path store, String reason) throws IOException {
        if (recentTime().isPresent()) {
            DurableFiles.rename(directory.resolve(REASON), store.resolve(REASON));
            DurableFiles.sync(store);
        }
        replaceEvidence(store.resolve(SUPERSEDED), reason);
    }

    private void replaceEvidence(Path reasonFile, String reason) throws IOException {
        DurableFiles.delete(directory);
        DurableFiles.write(reasonFile, (reason + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Moves the replaced store into the evidence directory, together with the snapshots that were set aside and share
     * its tables.
     */
    public void keep(Path store, List<Path> snapshots) throws IOException {
        for (Path snapshot : snapshots) {
            Path kept = store.resolve(String.valueOf(snapshot.getFileName()));
            DurableFiles.delete(kept);
            DurableFiles.rename(snapshot, kept);
        }
        DurableFiles.delete(directory);
        DurableFiles.rename(store, directory);
        DurableFiles.sync(DurableFiles.parent(directory));
    }
}
