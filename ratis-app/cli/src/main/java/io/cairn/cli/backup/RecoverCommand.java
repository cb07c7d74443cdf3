package io.cairn.cli.backup;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.ConsoleListener;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.tools.restore.DirectoryReport;
import io.cairn.tools.restore.Recovery;
import io.cairn.tools.restore.RecoveryReport;
import io.cairn.tools.restore.RecoveryRequest;
import io.cairn.tools.restore.ReplayMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "recover",
        description = {
            "Rebuilds a cluster after a permanent loss of quorum",
            "",
            "Uses the data directories of the surviving peers. Run 'cairn recover inspect' to compare the"
                    + " directories, and then 'cairn recover commit' to create the new cluster. To fail over to a learner, run 'cairn recover standby'."
        },
        subcommands = {RecoverCommand.Inspect.class, RecoverCommand.Commit.class, RecoverStandbyCommand.class})
public final class RecoverCommand extends CommandGroup {
    private static final String DIRECTORIES = "data directories of stopped peers of one cluster";

    @Command(
            name = "inspect",
            description = {
                "Compares the data directories of stopped peers",
                "",
                "Reports which directory is the most advanced, and which writes a recovery from that"
                        + " directory would lose. The directories are not modified.",
                "",
                "Example:",
                "  cairn recover inspect data/n2 data/n3"
            })
    static final class Inspect extends CliCommand {

        @Parameters(arity = "1..*", paramLabel = "DIR", description = DIRECTORIES)
        private List<Path> directories = List.of();

        @Override
        protected int run() throws IOException {
            RecoveryReport report;
            try (ConsoleListener listener = new ConsoleListener(console())) {
                report = new Recovery(listener).inspect(directories);
            }
            output(() -> json(report), () -> show(report));
            boolean corrupt = report.directories().stream()
                    .anyMatch(one -> !one.problems().isEmpty());
            return corrupt || report.mostAdvanced().isEmpty() ? ExitCode.ERROR : ExitCode.OK;
        }

        private void show(RecoveryReport report) {
            Table table = new Table(
                    "name",
                    "cluster",
                    "term",
                    "last entry",
                    "applied",
                    "snapshot",
                    "revision",
                    "unsettled",
                    "lacks",
                    "state");
            for (DirectoryReport one : report.directories()) {
                DirectoryReport.Extent extent = one.extent();
                table.row(
                        one.peer().name(),
                        Long.toHexString(one.peer().clusterId()),
                        one.term(),
                        extent.lastIndex() + " of term " + extent.lastTerm(),
                        extent.appliedIndex(),
                        extent.snapshotIndex(),
                        extent.revision(),
                        one.unsettled(),
                        one.lacks(),
                        state(one, report));
            }
            printColumns(table);
            for (DirectoryReport one : report.directories()) {
                one.problems().forEach(problem -> console().line(one.path() + ": " + problem));
            }
            conclude(report);
        }

        private void conclude(RecoveryReport report) {
            console().line("");
            if (report.mostAdvanced().isEmpty()) {
                console().line("no directory can be used; look for a backup: cairn backup list DIR");
                return;
            }
            console().line("most advanced: " + report.mostAdvanced().get());
            console().line("would be lost: " + report.lost());
            console()
                    .line("unsettled entries may or may not have been acknowledged; they are kept. Entries up to "
                            + report.settledIndex() + " are known to be committed.");
            if (report.majority()) {
                console()
                        .line("these are a majority of the " + report.voters()
                                + " voters: start their peers at their former addresses, and nothing needs to"
                                + " be recovered");
            } else {
                console().line("next: cairn recover commit DIR... --all DATA-ROOT --initial-cluster n1=URL,...");
            }
        }

        private static String state(DirectoryReport one, RecoveryReport report) {
            if (!one.usable()) {
                return "UNUSABLE";
            }
            String rank = report.isMostAdvanced(one) ? "most advanced" : one.lacks() == 0 ? "as advanced" : "behind";
            return one.problems().isEmpty() ? rank : rank + ", CORRUPT";
        }

        private static Json json(RecoveryReport report) {
            return new Json()
                    .put(
                            "directories",
                            report.directories().stream()
                                    .map(one -> json(one, report))
                                    .toList())
                    .put(
                            "most_advanced",
                            report.mostAdvanced().map(Path::toString).orElse(""))
                    .put("settled_index", report.settledIndex())
                    .put("voters", report.voters())
                    .put("lost_voters", report.lostVoters())
                    .put("majority", report.majority())
                    .put("lost", report.lost());
        }

        private static Json json(DirectoryReport one, RecoveryReport report) {
            DirectoryReport.Extent extent = one.extent();
            return new Json()
                    .put("path", one.path().toString())
                    .put("name", one.peer().name())
                    .put("phase", one.phase())
                    .put("member_id", Long.toHexString(one.peer().memberId()))
                    .put("cluster_id", Long.toHexString(one.peer().clusterId()))
                    .put("term", one.term())
                    .put("last_term", extent.lastTerm())
                    .put("last_index", extent.lastIndex())
                    .put("raft_log_first_index", extent.firstIndex())
                    .put("applied_index", extent.appliedIndex())
                    .put("snapshot_index", extent.snapshotIndex())
                    .put("revision", extent.revision())
                    .put("unsettled", one.unsettled())
                    .put("lacks", one.lacks())
                    .put("usable", one.usable())
                    .put("most_advanced", report.isMostAdvanced(one))
                    .put("problems", one.problems());
        }
    }

    @Command(
            name = "commit",
            description = {
                "Creates a new cluster from the most advanced data directory",
                "",
                "The new cluster includes all entries in the Raft log of that directory. The old directories"
                        + " are not modified, and peers that run on them cannot join the new cluster.",
                "",
                "Example:",
                "  cairn recover commit data/n3 --all=recovered \\",
                "    --initial-cluster=n1=http://10.0.0.1:2380 --plan"
            })
    static final class Commit extends CliCommand {
        @Parameters(arity = "1..*", paramLabel = "DIR", description = DIRECTORIES)
        private List<Path> directories = List.of();

        @Mixin
        private final NewClusterOptions cluster = new NewClusterOptions();

        @Option(
                names = "--from",
                paramLabel = "DIR",
                description = "recover from this directory even if another is more advanced, or its data may be wrong")
        private @Nullable Path from;

        @Option(
                names = "--lose-entries",
                paramLabel = "N",
                description = "confirm that --from discards N entries. Run the command without this option to see the"
                        + " number")
        private long loseEntries;

        @Option(names = "--plan", description = "dry run: print the recovery plan and the data that would be lost")
        private boolean plan;

        @Option(
                names = "--state-machine",
                paramLabel = "FILE",
                description =
                        "state machine for replaying the Raft log, if the peers ran it embedded in an application")
        private @Nullable Path stateMachine;

        @Override
        protected int run() throws IOException {
            if (loseEntries != 0 && from == null) {
                throw badArguments("--lose-entries requires --from");
            }
            RecoveryRequest request = new RecoveryRequest(
                    directories,
                    Optional.ofNullable(from),
                    loseEntries,
                    cluster.value(),
                    new ReplayMachine(Optional.ofNullable(stateMachine), true));
            Recovery.Result result;
            try (ConsoleListener listener = new ConsoleListener(console())) {
                Recovery recovery = new Recovery(listener);
                result = plan
                        ? new Recovery.Result(recovery.plan(request), 0, Instant.EPOCH, List.of())
                        : recovery.commit(request);
            }
            output(() -> json(result), () -> show(result));
            return ExitCode.OK;
        }

        private void show(Recovery.Result result) {
            DirectoryReport chosen = result.plan().from();
            console()
                    .line((plan ? "would recover from " : "recovered from ") + chosen.path() + ": entries up to "
                            + chosen.extent().lastIndex() + " of term "
                            + chosen.extent().lastTerm() + ", of which " + chosen.unsettled()
                            + " may or may not have been acknowledged");
            console().line((plan ? "would be lost: " : "lost: ") + result.plan().lost());
            if (result.plan().majority()) {
                console()
                        .line("these directories are a majority of the old voters: starting their peers at their"
                                + " former addresses would be enough, and must not be done while the new cluster"
                                + " runs");
            }
            if (plan) {
                console().line("dry run: nothing was created");
                return;
            }
            console().line("the last recovered entry is of " + result.time());
            printColumns(NewClusterOptions.table(result.members()));
            console().line("start a peer on each; keep the old directories until you have checked the data");
        }

        private Json json(Recovery.Result result) {
            DirectoryReport chosen = result.plan().from();
            Json json = new Json()
                    .put("from", chosen.path().toString())
                    .put("name", chosen.peer().name())
                    .put("old_cluster_id", Long.toHexString(chosen.peer().clusterId()))
                    .put("last_term", chosen.extent().lastTerm())
                    .put("last_index", chosen.extent().lastIndex())
                    .put("unsettled", chosen.unsettled())
                    .put("replayed", result.plan().replayed());
            if (!plan) {
                json.put("old_revision", result.oldRevision())
                        .put("time_ms", result.time().toEpochMilli());
            }
            return json.put("lost", result.plan().lost())
                    .put("majority", result.plan().majority())
                    .put("plan", plan)
                    .put("members", NewClusterOptions.json(result.members()));
        }
    }
}
