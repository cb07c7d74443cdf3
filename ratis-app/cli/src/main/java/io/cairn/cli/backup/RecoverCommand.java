package io.cairn.cli.backup;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.command.StoreProcess;
import io.cairn.cli.command.StoreReport;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "recover",
        description = "Rebuilds a cluster from surviving data directories after permanent quorum loss",
        subcommands = {RecoverCommand.Inspect.class, RecoverCommand.Commit.class})
public final class RecoverCommand extends CommandGroup {
    private static final String DIRECTORIES = "data directories of stopped peers of one cluster";

    @Command(
            name = "inspect",
            description = {
                "Checks the data directories of stopped peers, without changing them",
                "Reports which is the most advanced, and what a recovery from it would lose."
            })
    static final class Inspect extends CliCommand {
        private static final List<String> IDS = List.of("member_id", "cluster_id");
        private static final List<String> NUMBERS = List.of(
                "term",
                "last_term",
                "last_index",
                "log_first_index",
                "applied_index",
                "snapshot_index",
                "revision",
                "unsettled",
                "lacks");

        @Parameters(arity = "1..*", paramLabel = "DIR", description = DIRECTORIES)
        private List<Path> directories = List.of();

        @Override
        protected int run() {
            List<StoreReport> found = StoreProcess.inspect(console(), directories);
            StoreReport summary = found.get(found.size() - 1);
            List<StoreReport> survivors = found.subList(0, found.size() - 1);
            output(
                    () -> new Json()
                            .put(
                                    "directories",
                                    survivors.stream().map(Inspect::json).toList())
                            .put("most_advanced", summary.text("best"))
                            .put("settled_index", summary.number("settled_index"))
                            .put("voters", summary.number("voters"))
                            .put("lost_voters", summary.list("missing"))
                            .put("majority", summary.flag("majority"))
                            .put("lost", summary.text("lost")),
                    () -> show(survivors, summary));
            boolean damaged = survivors.stream().anyMatch(s -> s.has("problem.0"));
            return damaged || !summary.has("best") ? ExitCode.ERROR : ExitCode.OK;
        }

        private void show(List<StoreReport> survivors, StoreReport summary) {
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
            for (StoreReport one : survivors) {
                table.row(
                        one.text("name"),
                        one.text("cluster_id"),
                        one.text("term"),
                        one.text("last_index") + " of term " + one.text("last_term"),
                        one.text("applied_index"),
                        one.text("snapshot_index"),
                        one.text("revision"),
                        one.text("unsettled"),
                        one.text("lacks"),
                        state(one));
            }
            printColumns(table);
            for (StoreReport one : survivors) {
                one.list("problem").forEach(problem -> console().line(one.text("path") + ": " + problem));
            }
            conclude(summary);
        }

        private void conclude(StoreReport summary) {
            console().line("");
            if (!summary.has("best")) {
                console().line("no directory can be used; look for a backup: cairn backup list DIR");
                return;
            }
            console().line("most advanced: " + summary.text("best"));
            console().line("would be lost: " + summary.text("lost"));
            console()
                    .line("unsettled entries may or may not have been acknowledged; they are kept. Entries up to "
                            + summary.text("settled_index") + " are known to be committed.");
            if (summary.flag("majority")) {
                console()
                        .line("these are a majority of the " + summary.text("voters")
                                + " voters: start their peers at their former addresses, and nothing needs"
                                + " to be recovered");
            } else {
                console().line("next: cairn recover commit DIR... --all DATA-ROOT --initial-cluster n1=URL,...");
            }
        }

        private static String state(StoreReport one) {
            String damage = one.has("problem.0") ? ", DAMAGED" : "";
            if (!one.flag("usable")) {
                return "UNUSABLE";
            }
            return (one.flag("most_advanced") ? "most advanced" : one.number("lacks") == 0 ? "as advanced" : "behind")
                    + damage;
        }

        private static Json json(StoreReport one) {
            Json json = new Json()
                    .put("path", one.text("path"))
                    .put("name", one.text("name"))
                    .put("phase", one.text("phase"));
            IDS.forEach(id -> json.put(id, one.text(id)));
            NUMBERS.forEach(field -> json.put(field, one.number(field)));
            return json.put("usable", one.flag("usable"))
                    .put("most_advanced", one.flag("most_advanced"))
                    .put("problems", one.list("problem"));
        }
    }

    @Command(
            name = "commit",
            description = {
                "Creates a new cluster from the most advanced surviving directory",
                "Keeps its entire log. The old directories are not modified, and peers that run on them cannot"
                        + " join the new cluster."
            })
    static final class Commit extends CliCommand {
        @Parameters(arity = "1..*", paramLabel = "DIR", description = DIRECTORIES)
        private List<Path> directories = List.of();

        @Mixin
        private final NewClusterOptions cluster = new NewClusterOptions();

        @Option(
                names = "--from",
                paramLabel = "DIR",
                description = "recover from this directory even if another is more advanced")
        private @Nullable Path from;

        @Option(
                names = "--lose-entries",
                paramLabel = "N",
                description = "confirm the number of entries that --from discards, as reported without this option")
        private long loseEntries;

        @Option(names = "--plan", description = "dry run: print what would be done and what would be lost")
        private boolean plan;

        @Mixin
        private final MachineOptions machine = new MachineOptions();

        @Override
        protected int run() {
            if (loseEntries != 0 && from == null) {
                throw badArguments("--lose-entries requires --from");
            }
            List<String> args = new ArrayList<>(List.of("commit", "--plan=" + plan));
            directories.forEach(directory -> args.add("--dir=" + directory));
            if (from != null) {
                args.add("--from=" + from);
                args.add("--lose-entries=" + loseEntries);
            }
            args.addAll(machine.args());
            args.addAll(cluster.args());
            List<StoreReport> done = StoreProcess.run(console(), args);
            StoreReport chosen = done.get(0);
            List<StoreReport> members = done.subList(1, done.size());
            output(() -> json(chosen, members), () -> show(chosen, members));
            return ExitCode.OK;
        }

        private void show(StoreReport chosen, List<StoreReport> members) {
            console()
                    .line((plan ? "would recover from " : "recovered from ") + chosen.text("from") + ": entries up to "
                            + chosen.text("last_index") + " of term " + chosen.text("last_term") + ", of which "
                            + chosen.text("unsettled") + " may or may not have been acknowledged");
            console().line((plan ? "would be lost: " : "lost: ") + chosen.text("lost"));
            if (chosen.flag("majority")) {
                console()
                        .line("these directories are a majority of the old voters: starting their peers at their"
                                + " former addresses would be enough,"
                                + " and must not be done while the new cluster runs");
            }
            if (plan) {
                console().line("dry run: nothing was created");
                return;
            }
            printColumns(NewClusterOptions.table(members));
            console().line("start a peer on each; keep the old directories until you have checked the data");
        }

        private Json json(StoreReport chosen, List<StoreReport> members) {
            Json json = new Json()
                    .put("from", chosen.text("from"))
                    .put("name", chosen.text("name"))
                    .put("old_cluster_id", chosen.text("old_cluster_id"));
            for (String field : List.of("last_term", "last_index", "unsettled", "replayed")) {
                json.put(field, chosen.number(field));
            }
            if (!plan) {
                json.put("old_revision", chosen.number("old_revision"));
            }
            return json.put("lost", chosen.text("lost"))
                    .put("majority", chosen.flag("majority"))
                    .put("plan", plan)
                    .put("members", NewClusterOptions.json(members));
        }
    }
}
