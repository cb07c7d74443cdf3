package io.cairn.cli.members;

import io.cairn.common.GoDuration;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --after} option, which sets when a spare replaces a voter. */
final class SpareDelay {
    /**
     * The default delay. It is longer than a reboot or the rescheduling of a container, because a voter that was
     * replaced has to copy all data again.
     */
    private static final Duration DEFAULT = Duration.ofMinutes(10);

    /** The minimum delay, which is about as long as a restart of a peer takes. */
    private static final Duration MIN = Duration.ofSeconds(1);

    @Option(
            names = "--after",
            paramLabel = "DURATION",
            description = "how long a voter must be down before the spare replaces it (default: 10m)")
    private @Nullable Duration after;

    /** Returns what is wrong with the option, if anything. */
    Optional<String> problem(boolean spare) {
        if (after != null && !spare) {
            return Optional.of("--after applies only to a spare");
        }
        return value().compareTo(MIN) < 0
                ? Optional.of("--after must be at least " + GoDuration.format(MIN))
                : Optional.empty();
    }

    Duration value() {
        return Objects.requireNonNullElse(after, DEFAULT);
    }

    String describe(String name) {
        return name + " is a spare, and replaces a voter that has been down for " + GoDuration.format(value());
    }
}
