package io.cairn.tools.storage;

import io.cairn.common.snapshot.Manifest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The result of checking a backup's data files, as stored in its {@code verified} file.
 *
 * @param verified when all files were last found intact; empty if never
 * @param checked when all files were last read, intact or not; empty if the backup was never verified
 * @param problems what is wrong with each corrupt file, by name
 */
record ScrubRecord(Optional<Instant> verified, Optional<Instant> checked, Map<String, String> problems) {
    static final ScrubRecord NONE = new ScrubRecord(Optional.empty(), Optional.empty(), Map.of());

    /** The record used when the {@code verified} file is itself corrupt. It makes the backup the next to be checked. */
    static final ScrubRecord LOST = new ScrubRecord(Optional.empty(), Optional.of(Instant.EPOCH), Map.of());

    /**
     * The key for corruption that cannot be attributed to a single file. The entry is removed only when a verification
     * opens the backup successfully.
     */
    static final String ALL_FILES = Manifest.FILES;

    /**
     * The maximum number of corrupt files that the record lists. This limit and {@link #REASON_MAX} keep the
     * {@code verified} file below the 4 KiB that every build accepts in a restore.
     */
    private static final int CORRUPT_FILES_MAX = 16;

    private static final int REASON_MAX = 160;

    static ScrubRecord intactAt(Instant time) {
        return new ScrubRecord(Optional.of(time), Optional.of(time), Map.of());
    }

    static ScrubRecord of(BackupText text) {
        Map<String, String> problems = new TreeMap<>();
        for (String line : text.values("damaged")) {
            String[] parts = line.split(" ", 2);
            problems.put(parts[0], parts[parts.length - 1]);
        }
        Optional<Instant> verified = text.time("verified");
        return new ScrubRecord(
                verified.filter(Instant.EPOCH::isBefore), text.time("checked").or(() -> verified), problems);
    }

    byte[] encode() {
        List<String> lines = new ArrayList<>();
        lines.add("verified " + verified.orElse(Instant.EPOCH).toEpochMilli());
        if (!checked.equals(verified)) {
            lines.add("checked " + checked.orElse(Instant.EPOCH).toEpochMilli());
        }
        problems.entrySet().stream()
                .limit(CORRUPT_FILES_MAX)
                .forEach(file -> lines.add("damaged " + file.getKey() + " " + oneLine(file.getValue())));
        if (problems.size() > CORRUPT_FILES_MAX) {
            lines.add("damaged " + ALL_FILES + " more than " + CORRUPT_FILES_MAX + " were damaged");
        }
        return new BackupText(lines).encode();
    }

    private static String oneLine(String reason) {
        String ascii = reason.replaceAll("[^ -~]", " ");
        return ascii.substring(0, Math.min(ascii.length(), REASON_MAX));
    }
}
