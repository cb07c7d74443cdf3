package io.cairn.common.snapshot;

import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Describes a snapshot: its last included entry and each file's name, size and checksum. The encoding is checksummed,
 * canonical text, so any changed byte is detected.
 */
public final class Manifest {
    /** The only supported format; any other is rejected with an error that names it. */
    static final int FORMAT = 1;

    /** The name of the manifest file, next to {@code files/}. Errors in the manifest itself report this name. */
    public static final String NAME = "manifest";

    /** The name of the directory that holds the listed files. */
    public static final String FILES = "files";

    /**
     * The maximum number of files in a manifest, which bounds the memory that another peer's manifest can take. A store
     * merges its files long before it has this many.
     */
    static final int MAX_FILES = 1 << 21;

    /** The maximum size of an encoded manifest. It is enough for {@link #MAX_FILES} of RocksDB's files. */
    public static final int MAX_BYTES = 96 << 20;

    private static final Comparator<FileSum> BY_NAME = Comparator.comparing(FileSum::name);

    private final SnapshotInfo info;
    private final List<FileSum> files;
    private final List<FileSum> sorted;
    private final long bytes;

    /** @throws IllegalArgumentException if there are too many files or bytes, or a name is listed twice */
    public Manifest(SnapshotInfo info, List<FileSum> files) {
        if (files.size() > MAX_FILES) {
            throw new IllegalArgumentException(files.size() + " files, at most " + MAX_FILES);
        }
        this.info = info;
        this.files = List.copyOf(files);
        this.sorted = new ArrayList<>(files);
        sorted.sort(BY_NAME);
        this.bytes = totalOf(sorted);
    }

    private static long totalOf(List<FileSum> sorted) {
        long total = 0;
        String previous = "";
        for (FileSum file : sorted) {
            if (file.name().equals(previous)) {
                throw new IllegalArgumentException(file.name() + " is listed twice");
            }
            if (Long.MAX_VALUE - total < file.size()) {
                throw new IllegalArgumentException(file.name() + ": size " + file.size() + " is out of range");
            }
            total += file.size();
            previous = file.name();
        }
        return total;
    }

    public SnapshotInfo info() {
        return info;
    }

    /** Returns the files, in the order in which they are sent. */
    public List<FileSum> files() {
        return files;
    }

    /** Returns when the snapshot was created, by the clock of the peer that created it. */
    public Instant created() {
        return Instant.ofEpochMilli(info.createdMillis());
    }

    /** Returns the total size of the files. */
    public long bytes() {
        return bytes;
    }

    /** @return the file with this name; null if the manifest does not list it */
    public @Nullable FileSum file(String name) {
        int low = 0;
        for (int high = sorted.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (sorted.get(middle).name().compareTo(name) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low < sorted.size() && sorted.get(low).name().equals(name) ? sorted.get(low) : null;
    }

    /** Returns whether a file with this name, size and checksum is listed. */
    public boolean lists(FileSum file) {
        return file.equals(file(file.name()));
    }

    public byte[] encode() {
        return ManifestText.encode(this);
    }

    /** @throws CorruptSnapshotException if these are not exactly the bytes that {@link #encode} gave */
    public static Manifest decode(byte[] bytes) throws CorruptSnapshotException {
        return ManifestText.decode(bytes);
    }

    /** @throws CorruptSnapshotException if the manifest file is missing or corrupt */
    public static Manifest read(Path file) throws IOException {
        try {
            long size = Files.size(file);
            if (size > MAX_BYTES) {
                throw new CorruptSnapshotException(NAME, size + " bytes, at most " + MAX_BYTES);
            }
            return decode(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            throw new CorruptSnapshotException(NAME, "is missing", e);
        }
    }

    /** Writes a new file and fsyncs it; the caller must fsync the directory. */
    public void write(Path file) throws IOException {
        DurableFiles.writeNew(file, encode());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Manifest that && info.equals(that.info) && files.equals(that.files);
    }

    @Override
    public int hashCode() {
        return info.hashCode();
    }

    @Override
    public String toString() {
        return info + " with " + files.size() + " files";
    }

    /**
     * One file of a snapshot. Names may come from other peers, so they are restricted to prevent path traversal:
     * letters, digits, dot, dash and underscore, with no leading dot.
     *
     * @param size bytes, from 0
     * @param crc32c checksum of the whole file
     */
    public record FileSum(String name, long size, int crc32c) {
        /** The maximum length of a file name. RocksDB's file names have at most about 20 characters. */
        static final int MAX_NAME = 64;

        private static final Pattern VALID_NAME = Pattern.compile("[\\w-][\\w.-]*");

        private static final Pattern NUMBERED = Pattern.compile("(\\d{1,18})\\.(?:sst|blob)");

        public FileSum {
            if (name.length() > MAX_NAME || !VALID_NAME.matcher(name).matches()) {
                throw new IllegalArgumentException("not a file name of a snapshot: '" + printable(name) + "'");
            }
            if (size < 0) {
                throw new IllegalArgumentException(name + ": size " + size);
            }
        }

        /** Returns the number of a table or a blob file, which no other such file of the snapshot has; otherwise 0. */
        public long number() {
            Matcher numbered = NUMBERED.matcher(name);
            return numbered.matches() ? Long.parseLong(numbered.group(1)) : 0;
        }

        /** Returns the path of this file in the directory of a snapshot or backup. */
        public Path in(Path snapshot) {
            return snapshot.resolve(FILES).resolve(name);
        }

        /** Sanitizes an untrusted name for a one-line message. */
        private static String printable(String name) {
            String head = name.length() <= MAX_NAME ? name : name.substring(0, MAX_NAME) + "...";
            return head.replaceAll("[^\\x20-\\x7e]", "?");
        }
    }
}
