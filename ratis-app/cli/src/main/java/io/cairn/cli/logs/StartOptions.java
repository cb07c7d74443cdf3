package io.cairn.cli.logs;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Console;
import io.cairn.client.Start;
import io.cairn.tools.PointInTime;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select the record at which a read or a cursor starts. */
final class StartOptions {
    @Option(
            names = "--from",
            paramLabel = "POSITION",
            description = "start at this position, or at the oldest record if it is 0")
    private @Nullable Long from;

    @Option(
            names = "--after",
            paramLabel = "SEQUENCE",
            description = "start after the record with this sequence number. Fails if later records were trimmed,"
                    + " deleted or lost in a restore")
    private @Nullable Long after;

    @Option(
            names = "--skip-removed",
            description = "skip trimmed or deleted records instead of failing. A read also needs --after or --since")
    private boolean skipsRemoved;

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "start at this time, such as 14:05, 2026-12-24T14:05Z or -10m. Fails if later records were"
                    + " trimmed or deleted")
    private @Nullable PointInTime since;

    @Option(names = "--last", paramLabel = "COUNT", description = "start this many records before the end")
    private @Nullable Long last;

    boolean isGiven() {
        return count() > 0 || skipsRemoved;
    }

    boolean onlySkipsRemoved() {
        return skipsRemoved && count() == 0;
    }

    private long count() {
        return Stream.of(from, after, since, last).filter(Objects::nonNull).count();
    }

    /** Validates the options, and reports the zone of a time that has none. */
    void check(Console console) {
        value();
        if (since instanceof PointInTime.Time time && time.assumedZone().isPresent()) {
            console.error("starting at " + time.describe());
        }
    }

    /** @throws CliException if the options conflict or have invalid values */
    Start value() {
        if (count() > 1 || skipsRemoved && after == null && since == null) {
            throw CliException.badArguments(
                    "give one of --from, --after, --since and --last; --skip-removed needs --after or --since");
        }
        if (Stream.of(from, after, last).anyMatch(number -> number != null && number < 0)) {
            throw CliException.badArguments("--from, --after and --last must not be negative");
        }
        if (since != null) {
            if (since instanceof PointInTime.Time time) {
                return skipsRemoved ? Start.skippingRemovedSince(time.instant()) : Start.time(time.instant());
            }
            throw CliException.badArguments(
                    "--since needs a time such as 2026-12-24T14:05Z or -10m, and not a revision,"
                            + " a position or a number of seconds. `date -Iseconds -d @SECONDS` converts a Unix time");
        }
        if (after != null) {
            return skipsRemoved ? Start.skippingRemovedAfter(after) : Start.after(after);
        }
        if (last != null) {
            return Start.last(last);
        }
        return from == null || from == 0 ? Start.OLDEST : Start.position(from);
    }
}
