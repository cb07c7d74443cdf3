package io.cairn.consensus.directory;

import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records that a majority agreed on data that differs from this peer's. The peer's store and snapshots then have valid
 * checksums and wrong contents, so this record is kept in a file until they are replaced.
 *
 * @param index the entry after which the data was compared
 * @param majority the ids of the members that agreed
 * @param superseded true if this peer's data is not corrupt, but must be replaced because the state machine stalled or
 *     was nondeterministic, and the cluster continued with the data of the members in {@code majority}. In this case,
 *     those members may be a minority
 */
public record DivergenceMarker(long index, Set<Long> majority, boolean superseded) {
    private static final String SUPERSEDED = "superseded ";

    public DivergenceMarker(long index, Set<Long> majority) {
        this(index, majority, false);
    }

    /** Writes the index and the ids, in decimal, separated by spaces. */
    void write(Path file) throws IOException {
        String text = Stream.concat(Stream.of(index), majority.stream())
                .map(String::valueOf)
                .collect(Collectors.joining(" ", superseded ? SUPERSEDED : "", ""));
        DurableFiles.replace(file, ".tmp", text.getBytes(StandardCharsets.US_ASCII));
        DurableFiles.sync(DurableFiles.parent(file));
    }

    /** Reads the marker. Returns null if the file does not exist. */
    static @Nullable DivergenceMarker read(Path file) throws IOException {
        if (!Files.exists(file)) {
            return null;
        }
        try {
            String text = Files.readString(file);
            List<Long> numbers = Stream.of(text.replace(SUPERSEDED, "").split(" ", -1))
                    .map(Long::valueOf)
                    .toList();
            return new DivergenceMarker(
                    numbers.get(0), Set.copyOf(numbers.subList(1, numbers.size())), text.startsWith(SUPERSEDED));
        } catch (NumberFormatException e) {
            throw new IOException(file + " is corrupt", e);
        }
    }
}
