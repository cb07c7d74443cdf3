package io.cairn.conformance;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * An etcdctl command and its standard input.
 *
 * @param line its arguments, as one would type them; see {@link EtcdctlPair} for id placeholders
 */
record EtcdctlCommand(String line, String input) {
    /**
     * Parses a file. Lines starting with // are comments; indented and empty lines are the previous command's input.
     */
    static List<EtcdctlCommand> in(String file) throws IOException {
        List<EtcdctlCommand> commands = new ArrayList<>();
        try (BufferedReader in = new BufferedReader(new InputStreamReader(
                Objects.requireNonNull(EtcdctlCommand.class.getResourceAsStream(file)), StandardCharsets.UTF_8))) {
            for (String line : in.lines().toList()) {
                if (line.startsWith("//")) {
                    continue;
                }
                int last = commands.size() - 1;
                if (line.isEmpty() || line.startsWith("    ")) {
                    EtcdctlCommand before = commands.get(last);
                    commands.set(last, new EtcdctlCommand(before.line(), before.input() + line.strip() + "\n"));
                } else {
                    commands.add(new EtcdctlCommand(line, ""));
                }
            }
        }
        return commands;
    }

    @Override
    public String toString() {
        return line;
    }
}
