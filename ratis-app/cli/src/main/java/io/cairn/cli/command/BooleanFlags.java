package io.cairn.cli.command;

import io.cairn.common.Booleans;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Normalizes boolean flags: etcdctl accepts {@code --prefix=true} for {@code --prefix}, and scripts rely on that. */
public final class BooleanFlags {
    private static final Pattern WITH_VALUE = Pattern.compile("(--[a-z-]+|-[a-zA-Z])=(.*)", Pattern.DOTALL);

    private BooleanFlags() {}

    /** Returns the arguments without the values of boolean flags. As in etcdctl, the last value of a flag counts. */
    public static String[] normalized(CommandLine root, String... args) {
        CommandLine command = root;
        List<String> normalized = new ArrayList<>();
        boolean flags = true;
        for (String arg : args) {
            flags &= !arg.equals("--");
            command = command.getSubcommands().getOrDefault(arg, command);
            Matcher flag = WITH_VALUE.matcher(arg);
            OptionSpec option =
                    flags && flag.matches() ? command.getCommandSpec().findOption(flag.group(1)) : null;
            Optional<Boolean> value =
                    option != null && option.typeInfo().isBoolean() ? Booleans.parse(flag.group(2)) : Optional.empty();
            if (option == null || value.isEmpty()) {
                normalized.add(arg);
                continue;
            }
            normalized.removeAll(List.of(option.names()));
            if (value.get()) {
                normalized.add(flag.group(1));
            } else if (option.negatable()) {
                // A negatable flag may be on by default, so omitting it would not turn it off.
                normalized.add(flag.group(1).replaceFirst("--", "--no-"));
            }
        }
        return normalized.toArray(String[]::new);
    }
}
