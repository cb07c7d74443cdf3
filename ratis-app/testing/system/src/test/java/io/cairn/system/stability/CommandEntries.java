package io.cairn.system.stability;

import io.cairn.cli.text.ExitCode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Lists what scripts can depend on in the command line. */
record CommandEntries(CommandLine root) {
    /** Returns each command and alias, and each spelling of each flag. Global flags are listed once, for the root. */
    List<String> commandsAndFlags() {
        return commands(root)
                .flatMap(command -> Stream.concat(names(command), flags(command)))
                .toList();
    }

    static List<String> exitCodes() throws IllegalAccessException {
        List<String> codes = new ArrayList<>();
        for (Field code : ExitCode.class.getFields()) {
            codes.add("exit " + code.getInt(null) + " " + code.getName());
        }
        return codes;
    }

    List<String> jsonFields() throws IOException, AnalyzerException {
        List<String> fields = new ArrayList<>();
        for (CommandSpec command : commands(root).toList()) {
            JsonFields.of(command.userObject().getClass())
                    .forEach(field -> fields.add(command.qualifiedName() + ": " + field));
        }
        return fields;
    }

    private static Stream<CommandSpec> commands(CommandLine parent) {
        return Stream.concat(
                Stream.of(parent.getCommandSpec()),
                parent.getSubcommands().values().stream().distinct().flatMap(CommandEntries::commands));
    }

    private static Stream<String> names(CommandSpec command) {
        String prefix = command.parent() == null ? "" : command.parent().qualifiedName() + " ";
        return command.names().stream().map(name -> prefix + name);
    }

    private static Stream<String> flags(CommandSpec command) {
        return command.options().stream()
                .filter(option -> command.parent() == null || !isGlobal(option))
                .flatMap(option -> spellings(command, option))
                .map(flag -> command.qualifiedName() + " " + flag);
    }

    private static boolean isGlobal(OptionSpec option) {
        return option.inherited() || option.usageHelp() || option.versionHelp();
    }

    private static Stream<String> spellings(CommandSpec command, OptionSpec option) {
        Stream<String> negated = Stream.of(option.names())
                .filter(name -> option.negatable())
                .map(name -> command.negatableOptionTransformer().makeNegative(name, command));
        return Stream.concat(Stream.of(option.names()), negated)
                .map(name -> option.arity().min() > 0 ? name + "=VALUE" : name);
    }
}
