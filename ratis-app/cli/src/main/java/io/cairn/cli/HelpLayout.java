package io.cairn.cli;

import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Lays out {@code --help}: a subcommand lists only its own options, and points to the global ones. */
final class HelpLayout {
    private static final String POINTER = "Global options (--endpoints, --user, TLS, -w): see 'cairn --help'.";

    private HelpLayout() {}

    static void apply(CommandLine root) {
        var sections = root.getHelpSectionMap();
        sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, HelpLayout::options);
        sections.put(UsageMessageSpec.SECTION_KEY_FOOTER, HelpLayout::footer);
        root.setHelpSectionMap(sections);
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
