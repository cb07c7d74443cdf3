package io.cairn.server.config;

import io.cairn.common.GoDuration;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses sizes, durations and counts. */
final class Quantities {
    private static final Pattern SIZE = Pattern.compile("(\\d+)\\s*([a-z]*)");
    private static final Map<String, Long> BYTES_BY_UNIT =
            Map.of("", 1L, "b", 1L, "kib", 1L << 10, "mib", 1L << 20, "gib", 1L << 30, "tib", 1L << 40);

    private static final String TOO_LARGE = "too large";

    private Quantities() {}

    /** Parses a size in bytes, such as {@code 1048576}, {@code 64MiB} or {@code 8GiB}. */
    static long size(SettingValue given) throws ConfigException {
        Matcher matcher = SIZE.matcher(given.text().toLowerCase(Locale.ROOT));
        Long unit = matcher.matches() ? BYTES_BY_UNIT.get(matcher.group(2)) : null;
        if (unit == null) {
            throw given.invalid("not a size; write for example 1048576, 64MiB or 8GiB");
        }
        return product(given, matcher.group(1), unit);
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
        // Timers count in milliseconds, and several settings take 0 to mean "never".
        if (!duration.isZero() && duration.toMillis() == 0) {
            throw given.invalid("must not be a fraction of a millisecond");
        }
        return duration;
    }

    static long count(SettingValue given) throws ConfigException {
        if (!given.text().matches("\\d+")) {
            throw given.invalid("not a whole number");
        }
        return product(given, given.text(), 1);
    }

    private static long product(SettingValue given, String digits, long unit) throws ConfigException {
        try {
            return Math.multiplyExact(Long.parseLong(digits), unit);
        } catch (NumberFormatException | ArithmeticException e) {
            throw given.invalid(TOO_LARGE);
        }
    }
}
