package io.cairn.server.config;

import io.cairn.common.ByteSize;
import io.cairn.common.GoDuration;
import java.time.Duration;

/** Parses sizes, durations and counts. */
final class Quantities {

    private static final String TOO_LARGE = "too large";

    private Quantities() {}

    /** Parses a size in bytes, such as {@code 1048576}, {@code 64MiB} or {@code 8GiB}. */
    static long size(SettingValue given) throws ConfigException {
        try {
            return ByteSize.parse(given.text());
        } catch (ArithmeticException e) {
            throw given.invalid(TOO_LARGE);
        } catch (IllegalArgumentException e) {
            throw given.invalid(String.valueOf(e.getMessage()));
        }
    }

    /** Parses a duration in the format of {@link GoDuration}. */
    static Duration duration(SettingValue given) throws ConfigException {
        return duration(given, "");
    }

    /** Parses a duration, using {@code bareUnit} for a number without a unit. */
    static Duration duration(SettingValue given, String bareUnit) throws ConfigException {
        Duration duration;
        try {
            duration = GoDuration.parse(given.text().matches("\\d+") ? given.text() + bareUnit : given.text());
        } catch (ArithmeticException e) {
            throw given.invalid(TOO_LARGE);
        } catch (IllegalArgumentException e) {
            throw given.invalid("not a duration; write for example 500ms, 10s, 30m or 1h");
        }
        // Timers count in milliseconds, so a shorter duration would become 0, which several settings take to mean
        // "never".
        if (!duration.isZero() && duration.toMillis() == 0) {
            throw given.invalid("must not be a fraction of a millisecond");
        }
        return duration;
    }

    static long count(SettingValue given) throws ConfigException {
        if (!given.text().matches("\\d+")) {
            throw given.invalid("not a whole number");
        }
        try {
            return Long.parseLong(given.text());
        } catch (NumberFormatException e) {
            throw given.invalid(TOO_LARGE);
        }
    }
}
