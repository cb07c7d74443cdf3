package io.cairn.tools.storage;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.CommittedEntry;
import io.cairn.api.archive.ArchiveFile;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The archive of one cluster's Raft log; see docs/reference/backup-format.md. Files are never changed or merged. They
 * may overlap if two archivers ran at once. Files whose names do not follow the archive's format are ignored.
 * Thread-safe.
 */
public record Archive(long clusterId, BackupStore store) {
    /** The directory with the archives of all clusters. */
    public static final String ROOT = "log";

    /**
     * The suffix of an empty marker file that marks an archive file as corrupt. It replaces that file's suffix, so the
     * marker sorts just before the file.
     */
    private static final String CORRUPT_SUFFIX = ".damaged";

    /**
     * The name of an empty marker file, which consists of an index and the time at which the files up to that index
     * expired. The marker sorts after the files that it covers.
     */
    private static final Pattern EXPIRY = Pattern.compile("(0\\d{18})_expired_(\\d{1,18})");

    /** How long expired files are kept, which is longer than any restore takes. */
    static final Duration DELETED_AFTER = Duration.ofDays(1);

    /** Visits archive files in the order of their last index. */
    public interface Visitor {
        /** Returns whether to continue the scan. */
        boolean visit(ArchiveFile file, boolean knownCorrupt) throws IOException;
    }

    /** Visits the files that contain the given index or later entries, without reading them or keeping their names. */
    public void scan(long index, Visitor visitor) throws IOException {
        Set<String> marks = new HashSet<>();
        store.scan(directory(), ArchiveFile.namePrefix(index), name -> {
            if (name.endsWith(CORRUPT_SUFFIX)) {
                marks.add(name);
            }
            Optional<ArchiveFile> file = ArchiveFile.parse(clusterId, name);
            return file.isEmpty() || visitor.visit(file.get(), !marks.isEmpty() && marks.remove(mark(file.get())));
        });
    }

    /**
     * Returns the files that continue the Raft log after the given index without a gap, in order. Each file contains at
     * least one new entry, but its first entries may overlap the previous file or lie at or before the given index.
     *
     * @param isLast ends the list early: the first file that it accepts is the last file returned
     */
    public List<ArchiveFile> after(long index, Predicate<ArchiveFile> isLast) throws IOException {
        return after(index, isLast, file -> false);
    }

    private List<ArchiveFile> after(long index, Predicate<ArchiveFile> isLast, Recheck marked) throws IOException {
        List<ArchiveFile> files = new ArrayList<>();
        scan(index + 1, (file, corrupt) -> {
            long end = files.isEmpty() ? index : files.get(files.size() - 1).lastIndex();
            if (file.firstIndex() > end + 1 || file.lastIndex() <= end || (corrupt && !marked.isIntact(file))) {
                return true;
            }
            files.add(file);
            return !isLast.test(file);
        });
        return files;
    }

    /**
     * Like {@link #after(long, Predicate)}, but rereads the needed files that are marked as corrupt, because a
     * temporary read error also causes a marker. Removes the markers of intact files if the store is writable.
     *
     * @param problems receives a line for each file that is still unusable
     */
    public List<ArchiveFile> recheckedAfter(long index, Predicate<ArchiveFile> isLast, Consumer<String> problems)
            throws IOException {
        return after(index, isLast, file -> {
            Optional<String> problem = check(file);
            problem.ifPresentOrElse(problems, () -> record(file, false));
            return problem.isEmpty();
        });
    }

    private interface Recheck {
        boolean isIntact(ArchiveFile file) throws IOException;
    }

    /** Reads one entry. Empty if no intact file has it. */
    public Optional<CommittedEntry> entry(long index) throws IOException {
        for (ArchiveFile file : after(index - 1, first -> true)) {
            try {
                return Optional.of(read(file).getEntries((int) (index - file.firstIndex())));
            } catch (CorruptArchiveException e) {
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    /** @param entries the content of the new file, with at least one entry */
    public void add(CommittedEntries entries) throws IOException {
        byte[] content = entries.toByteArray();
        store.write(directory() + ArchiveFile.of(entries, content).name(), content);
    }

    /**
     * Reads a file and verifies it.
     *
     * @throws CorruptArchiveException if the file is missing, unreadable, truncated or corrupt
     */
    public CommittedEntries read(ArchiveFile file) throws IOException {
        Optional<byte[]> content;
        try {
            content = store.read(directory() + file.name(), ArchiveFile.BYTES_MAX);
        } catch (UnreadableFileException e) {
            throw new CorruptArchiveException(
                    locate(file) + ": " + e.getMessage() + ". The file may be intact, so retry once it is readable", e);
        }
        try {
            return file.decode(content.orElseThrow(() -> new IOException(StoredBackup.MISSING)));
        } catch (IOException e) {
            throw corrupt(file, e);
        }
    }

    private CorruptArchiveException corrupt(ArchiveFile file, IOException cause) {
        return new CorruptArchiveException(
                "the archive is corrupt: " + locate(file) + ": " + cause.getMessage(), cause);
    }

    /** Marks a file as corrupt, so that it counts as a gap. The file is kept as evidence. */
    public void markCorrupt(ArchiveFile file) throws IOException {
        store.write(directory() + mark(file), new byte[0]);
    }

    /**
     * Reads the files that contain entries with an index above {@code after} and at most {@code upTo}, and records
     * which files are corrupt.
     *
     * @param stop checked before each file; true ends the verification
     * @param problems receives a line for each corrupt file
     * @return the number of files that were read
     */
    public long verify(long after, long upTo, BooleanSupplier stop, Consumer<String> problems) throws IOException {
        AtomicLong count = new AtomicLong();
        scan(after + 1, (file, knownCorrupt) -> {
            if (file.firstIndex() > upTo || stop.getAsBoolean()) {
                return false;
            }
            count.incrementAndGet();
            Optional<String> problem = check(file);
            problem.ifPresent(problems);
            boolean archived = problem.filter(ArchivedObjectException::explains).isPresent();
            if (!archived && problem.isPresent() != knownCorrupt) {
                record(file, problem.isPresent());
            }
            return true;
        });
        return count.get();
    }

    private Optional<String> check(ArchiveFile file) throws IOException {
        try {
            read(file);
            return Optional.empty();
        } catch (CorruptArchiveException e) {
            return Optional.ofNullable(e.getMessage());
        }
    }

    private void record(ArchiveFile file, boolean corrupt) {
        try {
            if (corrupt) {
                markCorrupt(file);
            } else {
                store.deleteFile(directory() + mark(file));
            }
        } catch (IOException readOnly) {
            // A verification must work without permission to write.
            return;
        }
    }

    /**
     * Expires the files that end at or before the given index. The first call that covers a file only writes an empty
     * marker file, because a restore may still be reading the file. A call at least a day later, from any process,
     * deletes the file.
     *
     * @return the number of files that were deleted
     */
    public long expire(long index, Instant now, BooleanSupplier stop) throws IOException {
        AtomicLong due = new AtomicLong(-1);
        AtomicBoolean unrecorded = new AtomicBoolean();
        scanUpTo(index, name -> {
            Matcher expiry = EXPIRY.matcher(name);
            if (expiry.matches()) {
                unrecorded.set(false);
                if (Long.parseLong(expiry.group(2)) <= now.minus(DELETED_AFTER).toEpochMilli()) {
                    due.set(Long.parseLong(expiry.group(1)));
                }
            } else if (ArchiveFile.parse(clusterId, name).isPresent()) {
                unrecorded.set(true);
            }
            return true;
        });
        if (unrecorded.get()) {
            store.write(directory() + ArchiveFile.namePrefix(index) + "_expired_" + now.toEpochMilli(), new byte[0]);
        }
        return due.get() < 0 ? 0 : deleteUpTo(due.get(), stop);
    }

    /** Deletes the whole archive, and returns the number of files that were deleted. */
    public long deleteAll() throws IOException {
        return deleteUpTo(Long.MAX_VALUE - 1, () -> false);
    }

    /** Deletes the files that end at or before the given index at once, and returns their number. */
    public long deleteUpTo(long index) throws IOException {
        return deleteUpTo(index, () -> false);
    }

    private long deleteUpTo(long index, BooleanSupplier stop) throws IOException {
        AtomicLong count = new AtomicLong();
        scanUpTo(index, name -> {
            if (ArchiveFile.parse(clusterId, name).isPresent()) {
                store.deleteFile(directory() + name);
                count.incrementAndGet();
            } else if (EXPIRY.matcher(name).matches() || isMark(name)) {
                store.deleteFile(directory() + name);
            }
            return !stop.getAsBoolean();
        });
        return count.get();
    }

    private void scanUpTo(long index, BackupStore.Visitor visitor) throws IOException {
        String end = ArchiveFile.namePrefix(index + 1);
        store.scan(directory(), "", name -> name.compareTo(end) < 0 && visitor.visit(name));
    }

    private boolean isMark(String name) {
        return ArchiveFile.parse(clusterId, name.replace(CORRUPT_SUFFIX, ArchiveFile.SUFFIX))
                .isPresent();
    }

    private static String mark(ArchiveFile file) {
        return file.name().replace(ArchiveFile.SUFFIX, CORRUPT_SUFFIX);
    }

    /** One file of the archive cannot be used; the store as a whole works. */
    public static final class CorruptArchiveException extends IOException {
        private static final long serialVersionUID = 1L;

        private CorruptArchiveException(String message, IOException cause) {
            super(message, cause);
        }
    }

    /** Returns the path of a cluster's archive below the location of the backups. */
    public static String directory(long clusterId) {
        return ROOT + "/" + HexFormat.of().toHexDigits(clusterId) + "/";
    }

    private String directory() {
        return directory(clusterId);
    }

    /** Returns the full path or URL of a file, as shown to an operator. */
    public String locate(ArchiveFile file) {
        return store.location().replaceFirst("/$", "") + "/" + directory() + file.name();
    }
}
