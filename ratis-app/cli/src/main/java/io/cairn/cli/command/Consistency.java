package io.cairn.cli.command;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select the consistency of a read. */
public final class Consistency {
    @Option(
            names = "--consistency",
            paramLabel = "l|s",
            description = "read consistency, linearizable (l) or serializable (s). A serializable read may return stale"
                    + " data (default: l)")
    private String level = "l";

    @Option(
            names = "--max-staleness",
            paramLabel = "DURATION",
            description = "maximum staleness of the peer that serves the read. Requires --consistency=s (default: no"
                    + " limit)")
    private @Nullable Duration maxStaleness;

    /** @throws CliException if the options are invalid */
    public void check() {
        if (maxStaleness != null && (maxStaleness.isNegative() || !isSerializable())) {
            throw CliException.badArguments("--max-staleness requires --consistency=s and must not be negative");
        }
        if (!level.equals("l") && !isSerializable()) {
            throw new CliException(ExitCode.BAD_FEATURE, "unknown consistency flag \"" + level + "\"");
        }
    }

    public boolean isSerializable() {
        return level.equals("s");
    }

    public Optional<Duration> maxStaleness() {
        return Optional.ofNullable(maxStaleness);
    }
}
