package io.cairn.cli.command;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.common.Literals;
import io.cairn.common.ShellWord;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The checks that apply to the arguments of every command. */
final class Arguments {
    /** An endpoint is trimmed anyway, and there must be one way to give any password. */
    private static final Set<String> UNCHECKED = Set.of("--endpoints", "--password");

    private Arguments() {}

    /** Returns the options and parameters that the user gave, both before and after the name of the command. */
    static List<ArgSpec> given(CommandSpec command) {
        List<ArgSpec> given = new ArrayList<>();
        for (ParseResult level = command.root().commandLine().getParseResult();
                level != null;
                level = level.subcommand()) {
            given.addAll(level.matchedArgs());
        }
        return given;
    }

    /** Rejects the options and paths that were probably not meant as they read. Keys and values may be any text. */
    static void requireLiteral(CommandSpec command) {
        for (ArgSpec argument : given(command)) {
            String name = argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
            for (String value : argument.originalStringValues()) {
                boolean isPath = argument.auxiliaryTypes()[0] == Path.class;
                if (argument.isOption() || isPath) {
                    rejectFileMark(name, name, value);
                }
                if (isPath) {
                    requireLiteralPath(name, value);
                }
            }
        }
    }

    /** @param source the option itself, or the variable that gives its value */
    static void rejectFileMark(String option, String source, String value) {
        Optional<String> mark = Literals.fileMark(value);
        if (mark.isPresent() && !UNCHECKED.contains(option)) {
            throw badArguments(source + " " + mark.get());
        }
    }

    private static void requireLiteralPath(String name, String path) {
        if (path.isEmpty()) {
            throw badArguments(name + " is empty; for the current directory, write .");
        }
        Literals.doubtAboutPath(path).ifPresent(reason -> {
            throw badArguments(name + " " + ShellWord.of(path) + ": " + reason);
        });
    }
}
