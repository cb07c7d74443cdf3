package io.cairn.cli.backup;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.text.ConsoleListener;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.tools.restore.ReplayMachine;
import io.cairn.tools.restore.StandbyRecovery;
import io.cairn.tools.restore.StandbyRecovery.OldVoters;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "standby",
        description = {
            "Turns a stopped learner into a new cluster",
            "",
            "Use this when the voters are lost. The learner becomes the only member, with its name, address and data directory, so"
                    + " start it as before. The data is not copied, and the old files are kept.",
            "",
            "Example:",
            "  cairn recover standby data/n4"
        })
final class RecoverStandbyCommand extends CliCommand {
    @Parameters(paramLabel = "DIR", description = "data directory of the stopped learner")
    private Path directory = Path.of("");

    @Option(names = "--force", description = "continue although a majority of the old voters accepts connections")
    private boolean force;

    @Option(
            names = "--state-machine",
            paramLabel = "FILE",
            description = "state machine for replaying the Raft log, if the peer ran it embedded in an application")
    private @Nullable Path stateMachine;

    @Override
    protected int run() throws IOException {
        StandbyRecovery.Result result;
        try (ConsoleListener listener = new ConsoleListener(console())) {
            result = new StandbyRecovery(listener)
                    .run(
                            directory,
                            new ReplayMachine(Optional.ofNullable(stateMachine), true),
                            force ? OldVoters.IGNORED : OldVoters.MUST_BE_GONE);
        }
        output(() -> json(result), () -> show(result));
        return ExitCode.OK;
    }

    private void show(StandbyRecovery.Result result) {
        console()
                .line(result.recovery()
                        .map(recovery -> "the new cluster has the writes up to " + recovery.time() + " (entry "
                                + recovery.plan().from().extent().lastIndex() + "); later writes are lost")
                        .orElse("completed the recovery that was interrupted"));
        console().line("next: start the peer as before, point the clients to it, and keep the old voters stopped");
        console().line("delete " + result.oldFiles() + " once you have checked the data");
    }

    private static Json json(StandbyRecovery.Result result) {
        Json json = new Json().put("old_files", result.oldFiles().toString());
        result.recovery()
                .ifPresent(recovery -> json.put("time_ms", recovery.time().toEpochMilli())
                        .put("last_index", recovery.plan().from().extent().lastIndex())
                        .put("old_revision", recovery.oldRevision())
                        .put(
                                "old_cluster_id",
                                Long.toHexString(recovery.plan().from().peer().clusterId())));
        return json;
    }
}
