package io.cairn.cli.backup;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for replaying a log as the peers applied it. */
final class MachineOptions {
    @Option(
            names = "--state-machine",
            paramLabel = "FILE",
            description = "the cluster's state machine, which runs the commands in the log")
    private @Nullable Path stateMachine;

    @Option(names = "--skip-command", paramLabel = "INDEX.N", split = ",", description = "as the peers' setting")
    private List<String> skipped = new ArrayList<>();

    /** Translates the options for {@code StoreProcess}. */
    List<String> args() {
        List<String> args = new ArrayList<>();
        if (stateMachine != null) {
            args.add("--state-machine=" + stateMachine);
        }
        skipped.forEach(id -> args.add("--skip-command=" + id));
        return args;
    }
}
