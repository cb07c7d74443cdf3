package io.cairn.cli.backup;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A backup in a folder or a bucket, as its text files and the sizes of its data files describe it.
 *
 * @param name a {@link BackupName}, unless somebody renamed its folder
 * @param manifest empty if it is damaged
 * @param state the lines of its {@code state} file; none if that is damaged
 * @param verified when all its files were last read and found intact; empty if never
 * @param problem why it cannot be restored; empty if no damage is known
 */
record StoredBackup(
        String name,
        Optional<BackupManifest> manifest,
        BackupText state,
        Optional<Instant> verified,
        Optional<String> problem) {

    /** The parts of one backup. */
    interface Parts {
        /** Empty if it is missing. */
        Optional<byte[]> text(String name) throws IOException;

        /** Empty if it is missing. */
        Optional<Long> size(DataFile file) throws IOException;
    }

    static StoredBackup read(String name, Parts parts) throws IOException {
        List<String> problems = new ArrayList<>();
        Optional<BackupManifest> manifest = BackupManifest.of(text(parts, BackupText.MANIFEST, true, problems));
        if (manifest.isEmpty()) {
            problems.add(BackupText.MANIFEST + ": has a format that this build does not read");
        }
        BackupText state = text(parts, BackupText.STATE, true, problems);
        BackupText verified = text(parts, BackupText.VERIFIED, false, problems);
        for (DataFile file : manifest.map(BackupManifest::files).orElse(List.of())) {
            Optional<Long> size = parts.size(file);
            if (size.isEmpty()) {
                problems.add(file.name() + ": is missing");
            } else if (size.get() != file.size()) {
                problems.add(file.name() + ": has " + size.get() + " bytes, the manifest says " + file.size());
            }
        }
        return new StoredBackup(
                name,
                manifest,
                state,
                verified.time("verified"),
                problems.stream().findFirst());
    }

    private static BackupText text(Parts parts, String name, boolean required, List<String> problems)
            throws IOException {
        Optional<byte[]> bytes = parts.text(name);
        Optional<BackupText> text = bytes.flatMap(BackupText::decode);
        if (text.isEmpty() && (required || bytes.isPresent())) {
            problems.add(name + (bytes.isEmpty() ? ": is missing" : ": its checksum does not match"));
        }
        return text.orElse(BackupText.EMPTY);
    }

    /** Empty if the manifest is damaged. */
    Optional<Long> clusterId() {
        return manifest.map(BackupManifest::clusterId);
    }

    /** Whether it was verified and no damage is known. */
    boolean isGood() {
        return verified.isPresent() && problem.isEmpty();
    }
}
