package io.cairn.tools.storage;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Backup names in the client's format. */
public final class BackupNames {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private BackupNames() {}

    public static BackupName of(long revision, Instant time) {
        String text = String.format(Locale.ROOT, "%019d_%s", revision, TIME.format(time));
        return BackupName.parse(text).orElseThrow(() -> new AssertionError(text));
    }

    public static BackupName of(long revision, String time) {
        return of(revision, Instant.parse(time));
    }
}
