package io.cairn.tools.storage;

import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A backup in a directory or a bucket, as its text files and the sizes of its data files describe it.
 *
 * @param name a {@link BackupName}, unless its directory was renamed
 * @param manifest the backup's manifest; empty if the manifest is corrupt
 * @param state the lines of the backup's {@code state} file; empty if that file is corrupt
 * @param problem why the backup cannot be restored; empty if no corruption is known
 */
public record StoredBackup(
        String name, Optional<Manifest> manifest, BackupText state, ScrubRecord scrubRecord, Optional<String> problem) {

    static final String MISSING = "is missing";

    /** The parts of one backup. */
    interface Parts {
        /**
         * Reads a text file; empty if the file is missing.
         *
         * @throws UnreadableFileException if only this file is affected
         */
        Optional<byte[]> text(String name) throws IOException;

        /** The size of a data file; empty if the file is missing. */
        Optional<Long> size(FileSum file);
    }

    static StoredBackup read(String name, Parts parts) throws IOException {
        Map<String, String> problems = new LinkedHashMap<>();
        Optional<Manifest> manifest = text(parts, BackupText.MANIFEST, problems)
                .map(BackupText::encode)
                .flatMap(StoredBackup::decodeManifest);
        if (manifest.isEmpty()) {
            problems.putIfAbsent(BackupText.MANIFEST, "has a format that this build does not read");
        }
        BackupText state = text(parts, BackupText.STATE, problems).orElse(BackupText.EMPTY);
        Optional<BackupText> verified = text(parts, BackupText.VERIFIED, problems);
        boolean never = problems.remove(BackupText.VERIFIED, MISSING);
        ScrubRecord scrubRecord = verified.map(ScrubRecord::of).orElse(never ? ScrubRecord.NONE : ScrubRecord.LOST);
        for (FileSum file : manifest.map(Manifest::files).orElse(List.of())) {
            parts.size(file)
                    .map(size -> Checksum.sizeProblem(file, size))
                    .orElse(Optional.of(MISSING))
                    .ifPresent(problem -> problems.putIfAbsent(file.name(), problem));
        }
        scrubRecord.problems().forEach(problems::putIfAbsent);
        Optional<String> problem =
                problems.entrySet().stream().findFirst().map(file -> file.getKey() + ": " + file.getValue());
        return new StoredBackup(name, manifest, state, scrubRecord, problem);
    }

    private static Optional<BackupText> text(Parts parts, String name, Map<String, String> problems)
            throws IOException {
        try {
            Optional<byte[]> bytes = parts.text(name);
            Optional<BackupText> text = bytes.flatMap(BackupText::decode);
            if (text.isEmpty()) {
                problems.put(name, bytes.isEmpty() ? MISSING : "its checksum does not match");
            }
            return text;
        } catch (UnreadableFileException e) {
            problems.put(name, e.getMessage());
            return Optional.empty();
        }
    }

    /** Returns this backup with the given problem, unless it already has a known problem. */
    StoredBackup withProblem(Optional<String> other) {
        return new StoredBackup(name, manifest, state, scrubRecord, problem.or(() -> other));
    }

    /** The ID of the backup's cluster; empty if the manifest is corrupt. */
    public Optional<Long> clusterId() {
        return manifest.map(decoded -> decoded.info().clusterId());
    }

    /**
     * Returns the Raft index up to which the backup has all entries; it may have a few more. 0 if the manifest is
     * corrupt.
     */
    public long index() {
        return manifest.map(decoded -> decoded.info().index()).orElse(0L);
    }

    /** The backup's data files; empty if the manifest is corrupt. */
    List<FileSum> files() {
        return manifest.map(Manifest::files).orElse(List.of());
    }

    /** Returns when all its files were last read and found intact; empty if never. */
    public Optional<Instant> verified() {
        return scrubRecord.verified();
    }

    /** Returns whether the backup was saved from a peer that could not confirm that it had all acknowledged writes. */
    public boolean isStale() {
        return state.isStale();
    }

    /** Returns whether the backup is labelled as manual. Cairn 1 wrote no label, so its backups count as scheduled. */
    public boolean isManual() {
        return state.value("manual").isPresent();
    }

    /** Returns the cluster version of the backup's data, or 0 if a peer before Cairn 1.2 saved it. */
    public long clusterVersion() {
        return state.number("version").orElse(0L);
    }

    /** Returns whether the known problem is that the object store has archived a file, which may well be intact. */
    private boolean isArchived() {
        return problem.filter(ArchivedObjectException::explains).isPresent();
    }

    /** Returns the word for the known problem in messages. */
    public String condition() {
        return isArchived() ? "archived" : "corrupt";
    }

    /** Returns whether the backup was verified, is not stale, and no corruption is known. */
    public boolean isGood() {
        return verified().isPresent() && problem.isEmpty() && !isStale();
    }

    /**
     * Returns whether the manifest proves that the backup belongs to the given cluster, and the backup has not been
     * renamed.
     */
    public boolean belongsTo(long cluster) {
        return clusterId().equals(Optional.of(cluster))
                && BackupName.parse(name).isPresent();
    }

    /**
     * Decodes a manifest. Returns empty unless the manifest is complete and in a known format, because files that are not listed would be mistaken for unused files.
     */
    static Optional<Manifest> decodeManifest(byte[] bytes) {
        try {
            return Optional.of(Manifest.decode(bytes));
        } catch (CorruptSnapshotException e) {
            return Optional.empty();
        }
    }
}
