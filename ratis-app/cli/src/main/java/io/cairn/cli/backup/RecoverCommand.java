package io.cairn.cli.backup;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.command.StoreProcess;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

        @Parameters(
                arity = "1..*",
                paramLabel = "DIR",
                description = "data directories of stopped peers of one cluster")
        private List<Path> directories = List.of();

        @Override
        protected int run() {
            List<String> args = new ArrayList<>(List.of("inspect"));
            directories.forEach(directory -> args.add("--dir=" + directory));
            List<Map<String, String>> found = StoreProcess.recover(console(), args);
            Map<String, String> summary = found.get(found.size() - 1);
            List<Map<String, String>> survivors = found.subList(0, found.size() - 1);
            if (wantsJson()) {
                print(new Json()
                        .put(
                                "directories",
                                survivors.stream().map(Inspect::json).toList())
                        .put("most_advanced", summary.getOrDefault("best", ""))
                        .put("settled_index", number(summary, "settled_index"))
                        .put("voters", number(summary, "voters"))
                        .put("lost_voters", numbered(summary, "missing."))
                        .put("majority", Boolean.parseBoolean(summary.get("majority")))
                        .put("lost", summary.getOrDefault("lost", "")));
            } else {
                show(survivors, summary);
            }
            boolean damaged = survivors.stream().anyMatch(s -> s.containsKey("problem.0"));
            return damaged || !summary.containsKey("best") ? ExitCode.ERROR : ExitCode.OK;
        }

        private void show(List<Map<String, String>> survivors, Map<String, String> summary) {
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
            for (Map<String, String> one : survivors) {
                table.row(
                        one.getOrDefault("name", ""),
                        one.getOrDefault("cluster_id", ""),
                        one.getOrDefault("term", ""),
                        one.get("last_index") + " of term " + one.get("last_term"),
                        one.getOrDefault("applied_index", ""),
                        one.getOrDefault("snapshot_index", ""),
                        one.getOrDefault("revision", ""),
                        one.getOrDefault("unsettled", ""),
                        one.getOrDefault("lacks", ""),
                        state(one));
            }
            printColumns(table);
            for (Map<String, String> one : survivors) {
                numbered(one, "problem.").forEach(problem -> console().line(one.get("path") + ": " + problem));
            }
            conclude(summary);
        }

        private void conclude(Map<String, String> summary) {
            console().line("");
            if (!summary.containsKey("best")) {
                console().line("no directory can be used; look for a backup: cairn backup list DIR");
                return;
            }
            console().line("most advanced: " + summary.get("best"));
            console().line("would be lost: " + summary.get("lost"));
            console()
                    .line("unsettled entries may or may not have been acknowledged; they are kept. Entries up to "
                            + summary.get("settled_index") + " are known to be committed.");
            if (Boolean.parseBoolean(summary.get("majority"))) {
                console()
                        .line("these are a majority of the " + summary.get("voters")
                                + " voters: start their peers at their former addresses, and nothing needs"
                                + " to be recovered");
            } else {
                console().line("next: cairn recover commit DIR... --all DATA-ROOT --initial-cluster n1=URL,...");
            }
        }

        private static String state(Map<String, String> one) {
            String damage = one.containsKey("problem.0") ? ", DAMAGED" : "";
            if (!Boolean.parseBoolean(one.get("usable"))) {
                return "UNUSABLE";
            }
            return (Boolean.parseBoolean(one.get("most_advanced"))
                            ? "most advanced"
                            : number(one, "lacks") == 0 ? "as advanced" : "behind")
                    + damage;
        }

        private static Json json(Map<String, String> one) {
            Json json = new Json()
                    .put("path", one.getOrDefault("path", ""))
                    .put("name", one.getOrDefault("name", ""))
                    .put("phase", one.getOrDefault("phase", ""));
            IDS.forEach(id -> json.put(id, one.getOrDefault(id, "")));
            NUMBERS.forEach(field -> json.put(field, number(one, field)));
            return json.put("usable", Boolean.parseBoolean(one.get("usable")))
                    .put("most_advanced", Boolean.parseBoolean(one.get("most_advanced")))
                    .put("problems", numbered(one, "problem."));
        }

        static long number(Map<String, String> object, String field) {
            return Long.parseLong(object.getOrDefault(field, "0"));
        }

        /** The values of the fields whose names are the prefix followed by 0, 1 and so on. */
        private static List<String> numbered(Map<String, String> object, String prefix) {
            List<String> values = new ArrayList<>();
            for (int i = 0; object.containsKey(prefix + i); i++) {
                values.add(object.get(prefix + i));
            }
            return values;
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
        @Parameters(
                arity = "1..*",
                paramLabel = "DIR",
                description = "data directories of stopped peers of one cluster")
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
            args.addAll(cluster.args());
            List<Map<String, String>> done = StoreProcess.recover(console(), args);
            Map<String, String> chosen = done.get(0);
            List<Map<String, String>> members = done.subList(1, done.size());
            if (wantsJson()) {
                print(json(chosen, members));
            } else {
                show(chosen, members);
            }
            return ExitCode.OK;
        }

        private void show(Map<String, String> chosen, List<Map<String, String>> members) {
            console()
                    .line((plan ? "would recover from " : "recovered from ") + chosen.get("from") + ": entries up to "
                            + chosen.get("last_index") + " of term " + chosen.get("last_term") + ", of which "
                            + chosen.get("unsettled") + " may or may not have been acknowledged");
            console().line((plan ? "would be lost: " : "lost: ") + chosen.get("lost"));
            if (Boolean.parseBoolean(chosen.get("majority"))) {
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

        private Json json(Map<String, String> chosen, List<Map<String, String>> members) {
            Json json = new Json()
                    .put("from", chosen.getOrDefault("from", ""))
                    .put("name", chosen.getOrDefault("name", ""))
                    .put("old_cluster_id", chosen.getOrDefault("old_cluster_id", ""));
            for (String field : List.of("last_term", "last_index", "unsettled", "replayed")) {
                json.put(field, Inspect.number(chosen, field));
            }
            if (!plan) {
                json.put("old_revision", Inspect.number(chosen, "old_revision"));
            }
            return json.put("lost", chosen.getOrDefault("lost", ""))
                    .put("majority", Boolean.parseBoolean(chosen.get("majority")))
                    .put("plan", plan)
                    .put("members", NewClusterOptions.json(members));
        }
    }
}
