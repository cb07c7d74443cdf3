package io.cairn.cli.logs;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Console;
import io.cairn.client.Append;
import io.cairn.tools.PointInTime;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that delay an append. */
final class DelayOptions {
    @Option(
            names = "--delay",
            paramLabel = "DURATION",
            description = "append the records after this time, such as 90s, and print the ID of the delayed append")
    private @Nullable Duration delay;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = DueTime.class,
            description = "like --delay, at a time such as 14:05 or 2027-12-24T14:05Z")
    private PointInTime.@Nullable Time at;

    /** A time of day that has passed is ambiguous, because the user may mean tomorrow. */
    static final class DueTime implements ITypeConverter<PointInTime.Time> {
        private static final String FORMS = "a time such as 14:05 or 2027-12-24T14:05Z, or --delay for a duration";

        @Override
        public PointInTime.Time convert(String text) {
            PointInTime.Time time;
            try {
                time = PointInTime.parseAnyTime(text, Clock.system(ZoneId.systemDefault()), FORMS);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(e.getMessage());
            }
            if (hasPassed(time) && !text.matches("\\d{4}-.*")) {
                throw new TypeConversionException(time.describe() + " has passed; give a date and a time, or --delay");
            }
            return time;
        }
    }

    private static boolean hasPassed(PointInTime.Time time) {
        return time.instant().isBefore(Instant.now());
    }

    boolean isGiven() {
        return delay != null || at != null;
    }

    /** Validates the options, and reports what the user may not expect of the time. */
    void check(Console console) {
        if (delay != null && (at != null || delay.isNegative())) {
            throw CliException.badArguments("give either --at, or a --delay that is not negative");
        }
        if (at != null && (hasPassed(at) || at.assumedZone().isPresent())) {
            console.error("the records are due at " + at.describe() + (hasPassed(at) ? ", which has passed" : ""));
        }
    }

    Append applyTo(Append append) {
        return at != null ? append.notBefore(at.instant()) : append.delay(Objects.requireNonNull(delay));
    }
}
