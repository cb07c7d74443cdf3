package io.cairn.common;

import java.util.Objects;

/**
 * The condition that no record with a tag follows a sequence number. An application reads the records with the tag,
 * decides, and appends under this condition with the sequence number of the last record that it has read. Records that
 * were trimmed, deleted or redacted do not count. Checking the condition requires read permission on its logs.
 *
 * @param logs the name of the log in which the tag is looked up, or the prefix of several logs
 * @param isPrefix whether {@code logs} is a prefix
 * @param tag see {@link NewRecord#tags}
 * @param after a sequence number, or 0 to require that no record has the tag
 */
public record TagCondition(String logs, boolean isPrefix, String tag, long after) {
    /** The maximum number of conditions of one append. */
    public static final int COUNT_MAX = 16;

    /**
     * Creates a condition.
     *
     * @throws IllegalArgumentException if the tag is invalid or the sequence number is negative
     */
    public TagCondition {
        Objects.requireNonNull(logs, "logs");
        NewRecord.checkTag(tag);
        if (after < 0) {
            throw new IllegalArgumentException("a sequence number must not be negative: " + after);
        }
    }
}
