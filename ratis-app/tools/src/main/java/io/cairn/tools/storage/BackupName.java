package io.cairn.tools.storage;

import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A parsed backup name. Sorts oldest first, by revision and then time: unlike clocks, revisions never go back.
 *
 * @param text the full name
 * @param revision the backup's store revision
 * @param time when it was saved, by the saving machine's clock
 */
public record BackupName(String text, long revision, Instant time) implements Comparable<BackupName> {
    private static final Pattern FORM = Pattern.compile("(\\d{19})_(\\d{8}T\\d{6}\\.\\d{3})Z");
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS", Locale.ROOT);

    /** Empty if the text is not a backup name. */
    public static Optional<BackupName> parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches()) {
            return Optional.empty();
        }
        try {
            Instant time = LocalDateTime.parse(parts.group(2), TIME).toInstant(ZoneOffset.UTC);
            return Optional.of(new BackupName(text, Long.parseLong(parts.group(1)), time));
        } catch (DateTimeParseException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Compares the names as text. Revisions are zero-padded, so text order is revision order. */
    @Override
    public int compareTo(BackupName other) {
        return text.compareTo(other.text);
    }

    @Override
    public String toString() {
        return text;
    }
}
