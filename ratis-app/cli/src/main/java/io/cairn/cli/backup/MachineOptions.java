package io.cairn.cli.backup;

import io.cairn.tools.restore.ReplayMachine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options for replaying a Raft log as the peers applied it. */
final class MachineOptions {
    @Option(
            names = "--state-machine",
            paramLabel = "FILE",
            description = "the cluster's state machine, which runs the commands in the Raft log")
    private @Nullable Path stateMachine;

    @Option(names = "--skip-command", paramLabel = "INDEX.N", split = ",", description = "as the peers' setting")
    private List<String> skipped = new ArrayList<>();

    ReplayMachine value() {
        return new ReplayMachine(Optional.ofNullable(stateMachine), skipped);
    }
}
