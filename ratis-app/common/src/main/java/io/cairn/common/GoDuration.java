package io.cairn.common;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Durations in Go's format, as etcd and etcdctl read and write them: {@code 1m30s}, {@code 250ms}, {@code 1.5s}. */
public final class GoDuration {
    /**
     * Matches one number with its unit, such as {@code 30s}. Go accepts both the micro sign and the Greek letter mu.
     */
    private static final Pattern PART = Pattern.compile("(\\d++(?:\\.\\d*+)?|\\.\\d++) ?(ns|[uµμ]s|ms|s|m|h|d) ?");

    /**
     * The longest accepted duration, which is a hundred years. It is longer than any wait, but short enough that a
     * deadline in nanoseconds does not overflow.
     */
    private static final long MAX_NANOS = Duration.ofDays(36_500).toNanos();

    /**
     * The maximum number of digits that are converted without an overflow check. Even a number of days with this many
     * digits, added to {@link #MAX_NANOS}, cannot overflow.
     */
    private static final int SAFE_DIGITS = 4;

    private static final long MICRO = 1_000;
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000_000_000;
    private static final long SECONDS_PER_MINUTE = 60;

    private GoDuration() {}

    /**
     * Parses a duration without a sign. It also accepts days of 24 hours, as in {@code 7d}, and a space around a unit.
     * Units are lower case, because {@code 1M} could mean a month.
     *
     * @throws IllegalArgumentException if the text is malformed
     * @throws ArithmeticException if the duration is longer than a hundred years
     */
    public static Duration parse(String text) {
        if (text.equals("0")) {
            return Duration.ZERO;
        }
        Matcher part = PART.matcher(text);
        long nanos = 0;
        int end = 0;
        // A single regex for the whole text would use stack for each part.
        while (part.region(end, text.length()).lookingAt()) {
            nanos = Math.min(MAX_NANOS + 1, nanos + nanos(part.group(1), unit(part.group(2))));
            end = part.end();
        }
        if (end == 0 || end != text.length()) {
            throw new IllegalArgumentException(
                    "invalid duration \"" + text + "\", expected a value such as 250ms, 5s or 168h");
        }
        if (nanos > MAX_NANOS) {
            throw new ArithmeticException("duration \"" + text + "\" is too large");
        }
        return Duration.ofNanos(nanos);
    }

    /**
     * Converts a number of units to nanoseconds. Returns more than {@link #MAX_NANOS} if the number is too large.
     * Avoids BigDecimal where possible, because that class takes 30 ms to initialize.
     */
    private static long nanos(String number, long unit) {
        if (number.length() <= SAFE_DIGITS && !number.contains(".")) {
            return Long.parseLong(number) * unit;
        }
        return new BigDecimal(number)
                .multiply(BigDecimal.valueOf(unit))
                .min(BigDecimal.valueOf(MAX_NANOS + 1))
                .longValue();
    }

    private static long unit(String unit) {
        return switch (unit) {
            case "ns" -> 1;
            case "ms" -> MILLI;
            case "s" -> SECOND;
            case "m" -> SECONDS_PER_MINUTE * SECOND;
            case "h" -> SECONDS_PER_MINUTE * SECONDS_PER_MINUTE * SECOND;
            case "d" -> Duration.ofDays(1).toNanos();
            default -> MICRO;
        };
    }

    public static String format(Duration duration) {
        long nanos = duration.toNanos();
        if (nanos == 0) {
            return "0s";
        } else if (nanos < MICRO) {
            return nanos + "ns";
        } else if (nanos < MILLI) {
            return in(nanos, MICRO) + "µs";
        } else if (nanos < SECOND) {
            return in(nanos, MILLI) + "ms";
        }
        long minutes = duration.toMinutes();
        String seconds = in(nanos - minutes * SECONDS_PER_MINUTE * SECOND, SECOND) + "s";
        if (minutes == 0) {
            return seconds;
        }
        long hours = duration.toHours();
        String rest = minutes - hours * SECONDS_PER_MINUTE + "m" + seconds;
        return hours == 0 ? rest : hours + "h" + rest;
    }

    private static String in(long nanos, long unit) {
        BigDecimal value = BigDecimal.valueOf(nanos).divide(BigDecimal.valueOf(unit));
        return value.signum() == 0 ? "0" : value.stripTrailingZeros().toPlainString();
    }
}
