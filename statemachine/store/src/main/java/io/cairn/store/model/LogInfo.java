package io.cairn.store.model;

import io.cairn.common.Bytes;

/**
 * The extent of a log. Positions start at 1, have no gaps, and are not changed by trims. A log that was never written
 * is empty.
 *
 * @param first position of the oldest record that is not trimmed; equal to {@code next} if there is none
 * @param next position that the next record gets
 * @param bytes sum of the lengths of the records from {@code first} on
 */
public record LogInfo(String name, long first, long next, long bytes, Retention retention) {
    /** The maximum length of a log's name, which is repeated in the index row of each of the log's chunks. */
    public static final int NAME_BYTES_MAX = 255;

    /**
     * Returns the name if it is valid.
     *
     * @throws IllegalArgumentException unless it has 1 to {@link #NAME_BYTES_MAX} bytes of UTF-8 and no control character
     */
    public static String checkName(String name) {
        if (!isName(name)) {
            throw new IllegalArgumentException(
                    "the name of a log must have 1 to " + NAME_BYTES_MAX + " bytes of UTF-8 and no control characters");
        }
        return name;
    }

    /** Returns whether {@link #checkName} accepts the name. */
    public static boolean isName(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (Character.isISOControl(name.charAt(i))) {
                return false;
            }
        }
        Bytes encoded = Bytes.utf8(name);
        return !name.isEmpty()
                && encoded.length() <= NAME_BYTES_MAX
                && encoded.text().equals(name);
    }
}
