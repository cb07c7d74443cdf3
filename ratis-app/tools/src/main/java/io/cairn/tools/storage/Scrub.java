package io.cairn.tools.storage;

import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Rereads stored data files, and records the result with every backup that shares them. The records also determine
 * which backups are read next, so the rotation needs no state outside the store. Use an instance for one round only.
 */
public final class Scrub {
    /** The minimum read budget of a round. It is cheap, yet lets each round read most backups of a small cluster. */
    public static final long BYTES_MIN = 64 << 20;

    /**
     * The number of bytes that one archive file counts for in the read budget. Most files are small, but each takes a
     * request.
     */
    private static final long ARCHIVE_FILE_BYTES = 64 << 10;

    private final BackupStore store;
    private final List<StoredBackup> backups;
    private final Instant now;

    /** The problem found in each stored file, keyed by {@link BackupStore#copyOf}; empty for an intact file. */
    private final Map<Object, Optional<String>> results = new HashMap<>();

    private final Set<String> checked = new HashSet<>();

    /** Whether each backup that was opened in this round held the expected state, by backup name. */
    private final Map<String, Boolean> opened = new HashMap<>();

    private long bytesRead;

    /** @param backups all backups in the store, since clusters share files with their predecessors */
    public Scrub(BackupStore store, List<StoredBackup> backups, Instant now) {
        this.store = store;
        this.backups = backups;
        this.now = now;
    }

    /** Records that all files of the named backup were just found intact, if the store is writable. */
    public static void recordIntact(BackupStore store, String name) {
        examine(store, name, Scrub::trust);
    }

    /** Reads a backup that turned out to be corrupt, and records which files are corrupt, if the store is writable. */
    public static void recordCorruption(BackupStore store, String name) {
        examine(store, name, Scrub::diagnose);
    }

    private interface Examination {
        void run(Scrub scrub, StoredBackup backup) throws IOException;
    }

    private static void examine(BackupStore store, String name, Examination examination) {
        try {
            List<StoredBackup> backups = store.list();
            Optional<StoredBackup> backup = BackupStore.named(backups, name);
            if (backup.isPresent()) {
                Scrub scrub = new Scrub(store, backups, Instant.now());
                examination.run(scrub, backup.get());
                scrub.record();
            }
        } catch (IOException readOnly) {
            // Reading a backup must work without permission to write.
            return;
        }
    }

    /** Treats the files of a backup that was just verified as intact, without reading them again. */
    public void trust(StoredBackup backup) {
        backup.files().forEach(file -> results.put(store.copyOf(backup, file), Optional.empty()));
        checked.add(backup.name());
        opened.put(backup.name(), true);
    }

    /** Checks the files of a corrupt backup. If no file explains the corruption, the whole backup counts as corrupt. */
    private void diagnose(StoredBackup backup) throws IOException {
        check(backup);
        if (backup.problem().isEmpty() && scrubRecord(backup).problems().isEmpty()) {
            opened.put(backup.name(), false);
        }
    }

    /** Verifies the archive between a backup and the next backup. */
    public interface ArchiveAfter {
        /** Returns the number of archive files that were read. */
        long verify(StoredBackup backup) throws IOException;
    }

    /**
     * Reads the least recently checked backups, each with the archive after it. Starts no further backup once
     * {@code bytes} have been read.
     */
    public void rotate(List<StoredBackup> candidates, long bytes, ArchiveAfter archive) throws IOException {
        List<StoredBackup> queue = candidates.stream()
                .filter(backup -> backup.scrubRecord().checked().isPresent())
                .sorted(Comparator.comparing(this::lastChecked))
                .toList();
        for (StoredBackup backup : queue) {
            if (bytesRead < bytes) {
                check(backup);
                bytesRead += archive.verify(backup) * ARCHIVE_FILE_BYTES;
            }
        }
        recheckCorrupt(bytesRead + bytes);
    }

    /**
     * Returns when a backup was last checked. A time in the future comes from a wrong clock, and must not exempt the
     * backup from checks.
     */
    private Instant lastChecked(StoredBackup backup) {
        return backup.scrubRecord().checked().filter(time -> !time.isAfter(now)).orElse(Instant.EPOCH);
    }

    /**
     * Rereads the files recorded as corrupt: they may have been repaired since, or a read may have failed transiently.
     */
    private void recheckCorrupt(long limit) throws IOException {
        for (StoredBackup backup : backups) {
            for (FileSum file : backup.files()) {
                if (bytesRead < limit && backup.scrubRecord().problems().containsKey(file.name())) {
                    check(backup, file);
                }
            }
        }
    }

    /** Reads all files of a backup that this round has not read yet. */
    private void check(StoredBackup backup) throws IOException {
        for (FileSum file : backup.files()) {
            check(backup, file);
        }
        checked.add(backup.name());
    }

    private void check(StoredBackup backup, FileSum file) throws IOException {
        Object copy = store.copyOf(backup, file);
        if (!results.containsKey(copy)) {
            results.put(copy, store.check(backup, file));
            bytesRead += file.size();
        }
    }

    /**
     * Writes the scrub records that have changed. Checksums alone never make a backup verified: it must have been
     * opened once.
     */
    public void record() throws IOException {
        for (StoredBackup backup : backups) {
            ScrubRecord scrubRecord = scrubRecord(backup);
            if (backup.scrubRecord().checked().isPresent() && !scrubRecord.equals(backup.scrubRecord())) {
                store.record(backup, scrubRecord);
            }
        }
    }

    private ScrubRecord scrubRecord(StoredBackup backup) {
        ScrubRecord before = backup.scrubRecord();
        Map<String, String> problems = new TreeMap<>(before.problems());
        for (FileSum file : backup.files()) {
            Optional<String> result = results.get(store.copyOf(backup, file));
            if (result != null) {
                problems.compute(file.name(), (name, known) -> result.orElse(null));
            }
        }
        Boolean good = opened.get(backup.name());
        if (good != null) {
            problems.compute(
                    ScrubRecord.ALL_FILES, (name, known) -> good ? null : "did not open to the state that was saved");
        }
        if (!checked.contains(backup.name())) {
            return new ScrubRecord(before.verified(), before.checked(), problems);
        }
        return problems.isEmpty()
                ? ScrubRecord.intactAt(now)
                : new ScrubRecord(before.verified(), Optional.of(now), problems);
    }
}
