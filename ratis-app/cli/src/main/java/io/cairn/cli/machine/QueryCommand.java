package io.cairn.cli.machine;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.Machine;
import io.cairn.common.Bytes;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "query", description = "Runs a query of the cluster's state machine and prints its result")
public final class QueryCommand extends MachineCommand {
    @Option(
            names = "--consistency",
            paramLabel = "l|s",
            description = "linearizable (l) or serializable (s); default: l")
    private String consistency = "l";

    @Option(
            names = "--max-staleness",
            paramLabel = "DURATION",
            description = "with --consistency=s: ask only a peer that is at most this stale; default: no bound")
    private @Nullable Duration maxStaleness;

    @Override
    protected void check() {
        super.check();
        if (!consistency.equals("l") && !consistency.equals("s")) {
            throw new CliException(ExitCode.INVALID_INPUT, "--consistency must be l or s");
        }
        if (maxStaleness != null && (maxStaleness.isNegative() || !consistency.equals("s"))) {
            throw new CliException(
                    ExitCode.INVALID_INPUT, "--max-staleness requires --consistency=s and must not be negative");
        }
    }

    @Override
    Bytes send(Machine machine, Bytes query) {
        if (consistency.equals("l")) {
            return machine.query(query);
        }
        return (maxStaleness == null ? machine.serializable() : machine.serializable(maxStaleness)).query(query);
    }
}
