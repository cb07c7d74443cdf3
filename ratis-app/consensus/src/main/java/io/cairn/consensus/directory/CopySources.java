package io.cairn.consensus.directory;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.CheckedText;
import io.cairn.common.snapshot.CorruptSnapshotException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The members whose data this peer has copied since the last complete data check. A copy shares the faults of its
 * source, so the two must not count as independent confirmations of the data. Kept in a file, and durable when a method
 * returns. Thread-safe.
 */
public final class CopySources {
    /** Stands for an unknown member when the file is corrupt. No member has this id. */
    public static final long UNKNOWN = 0;

    private static final Logger LOG = LoggerFactory.getLogger(CopySources.class);
    private static final String INDEX = "index ";

    /** @param index the index of the newest snapshot that was copied; 0 if there is none */
    private record Copies(long index, Set<Long> sources) {}

    private final Path file;
    private final long ownId;
    private volatile Copies copies;

    public CopySources(Path file, long ownId) throws IOException {
        this.file = file;
        this.ownId = ownId;
        this.copies = Files.exists(file) ? read() : new Copies(0, Set.of(ownId));
    }

    /** Reads the file, which has the index on its first line and then one id per line. */
    private Copies read() throws IOException {
        try {
            List<String> lines = CheckedText.decode(file.toString(), CheckedText.read(file), INDEX);
            Set<Long> sources = lines.stream().skip(1).map(Long::valueOf).collect(Collectors.toUnmodifiableSet());
            return new Copies(Long.parseLong(lines.get(0)), sources);
        } catch (CorruptSnapshotException corrupt) {
            LOG.warn(
                    "{} is corrupt; the checksum of this peer does not count as independent until the next"
                            + " complete check",
                    file);
            return new Copies(1, Set.of(ownId, UNKNOWN));
        }
    }

    /** Returns the ids of this peer and of the members whose faults it may share. */
    public Set<Long> sources() {
        return copies.sources;
    }

    /** Returns the last index in the newest snapshot that was copied; 0 if a check has confirmed the data since. */
    public long copiedIndex() {
        return copies.index;
    }

    /**
     * Records that this peer copies a snapshot from these members. Call before any file of the snapshot is received.
     */
    public synchronized void copying(long index, Collection<Long> from) throws IOException {
        Set<Long> sources = new HashSet<>(copies.sources);
        sources.addAll(from);
        Copies next = new Copies(Math.max(index, copies.index), Set.copyOf(sources));
        if (!next.equals(copies)) {
            List<String> lines = Stream.concat(
                            Stream.of(INDEX + next.index), sources.stream().map(String::valueOf))
                    .toList();
            DurableFiles.replace(file, ".tmp", CheckedText.encode(lines));
            DurableFiles.sync(DurableFiles.parent(file));
            copies = next;
        }
    }

    /** Records that all members had the same data after this entry, so any later difference arose independently. */
    public synchronized void confirmed(long index) throws IOException {
        if (copies.index != 0 && index > copies.index) {
            Files.deleteIfExists(file);
            DurableFiles.sync(DurableFiles.parent(file));
            copies = new Copies(0, Set.of(ownId));
        }
    }
}
