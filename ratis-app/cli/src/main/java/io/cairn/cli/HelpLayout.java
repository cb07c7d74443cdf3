package io.cairn.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lays out {@code --help}: the top level lists its commands by task, and a subcommand lists only its own options. */
final class HelpLayout {
    private static final String POINTER = "Global options (--endpoints, --user, TLS, -w): see 'cairn --help'.";

    private static final String TASKS_SECTION = "tasks";

    /** A group of commands, with an example. */
    record Task(String title, String example, List<String> commands) {}

    static final List<Task> TASKS = List.of(
            new Task(
                    "Logs and the state machine",
                    "log append orders pizza",
                    List.of("log", "submit", "query", "machine", "commands")),
            new Task(
                    "Keys",
                    "put greeting hello",
                    List.of("put", "get", "del", "txn", "watch", "lease", "lock", "elect", "compaction")),
            new Task("History and undo", "history greeting", List.of("history", "diff", "undo", "revert")),
            new Task(
                    "Snapshots and members",
                    "snapshot create",
                    List.of("snapshot", "member", "leader", "move-leader", "upgrade")),
            new Task(
                    "Health",
                    "status --wide",
                    List.of(
                            "status",
                            "doctor",
                            "top",
                            "requests",
                            "check",
                            "hash",
                            "alarm",
                            "defrag",
                            "idempotency-keys",
                            "endpoint")),
            new Task("Backups and migration", "backup save backups", List.of("backup", "recover", "import", "migrate")),
            new Task("Security", "user add alice", List.of("auth", "user", "role", "cert")),
            new Task("Other", "bench put --duration=5s", List.of("bench", "version", "completion")));

    private HelpLayout() {}

    static void apply(CommandLine root) {
        var sections = root.getHelpSectionMap();
        sections.put(UsageMessageSpec.SECTION_KEY_DESCRIPTION, HelpLayout::description);
        sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, HelpLayout::options);
        sections.put(UsageMessageSpec.SECTION_KEY_FOOTER, HelpLayout::footer);
        root.setHelpSectionMap(sections);
        UsageMessageSpec top = root.getCommandSpec().usageMessage();
        top.sectionMap().put(TASKS_SECTION, HelpLayout::tasks);
        top.sectionKeys(List.of(
                UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING,
                UsageMessageSpec.SECTION_KEY_SYNOPSIS,
                UsageMessageSpec.SECTION_KEY_DESCRIPTION,
                TASKS_SECTION,
                UsageMessageSpec.SECTION_KEY_OPTION_LIST));
    }

    /** Separates a description of several paragraphs from the list of options that follows it. */
    private static String description(Help help) {
        boolean paragraphs = help.commandSpec().usageMessage().description().length > 1;
        return help.description() + (paragraphs ? "\n" : "");
    }

    private static String tasks(Help help) {
        StringBuilder text = new StringBuilder();
        for (Task task : TASKS) {
            Map<String, String> rows = new LinkedHashMap<>();
            for (String name : task.commands()) {
                CommandSpec command = Objects.requireNonNull(
                                help.commandSpec().subcommands().get(name))
                        .getCommandSpec();
                rows.put(String.format("%-11s", name), command.usageMessage().description()[0]);
            }
            text.append("\n")
                    .append(task.title())
                    .append(" (for example: cairn ")
                    .append(task.example())
                    .append(")\n")
                    .append(help.createTextTable(rows));
        }
        return text + "\nRun 'cairn COMMAND --help' for the options of a command.\n\nGlobal options:\n";
    }

    private static String options(Help help) {
        CommandSpec command = help.commandSpec();
        if (command.parent() == null) {
            return help.optionList();
        }
        List<OptionSpec> own = command.options().stream()
                .filter(option -> command.root().findOption(option.longestName()) == null)
                .toList();
        return help.optionListExcludingGroups(own);
    }

    private static String footer(Help help) {
        return help.commandSpec().parent() == null ? "" : "\n" + POINTER + "\n";
    }
}
