package io.cairn.cli.command;

import io.cairn.tools.restore.ReplayMachine;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that allow a replay of the archive to run the state machine. */
public final class ReplayOptions {
    @Option(
            names = "--run-code",
            description = "allow the state machine code stored in the backup to run, both while replaying the archive"
                    + " and after a restore")
    private boolean runsCode;

    @Option(
            names = "--state-machine",
            paramLabel = "FILE",
            description = "replay the Raft log with this local copy of the state machine")
    private @Nullable Path stateMachine;

    public ReplayMachine value() {
        return new ReplayMachine(Optional.ofNullable(stateMachine), runsCode);
    }
}
