package io.cairn.cli.logs;

import io.cairn.cli.text.CliException;
import io.cairn.client.CairnClient;
import io.cairn.client.Log;
import io.cairn.client.Logs;
import io.cairn.common.ShellWord;

/** Resolves the name of a log that a user has typed. */
final class LogNames {
    private LogNames() {}

    /**
     * Returns the log with this name. Tables show a prefix as {@code order/*}, and such a name would silently select a new,
     * empty log.
     *
     * @throws CliException if the name has an asterisk, unless that log exists
     */
    static Log literal(CairnClient client, String name) {
        if (name.contains("*")
                && client.logs(name).list().limit(1).noneMatch(log -> log.name().equals(name))) {
            throw CliException.badArguments(
                    "there is no log " + ShellWord.of(name)
                            + ", and a name is not a pattern. Use --prefix without the asterisk if the command has it, or else `cairn log list PREFIX` to find the logs");
        }
        return client.log(name);
    }

    /** @throws CliException if the prefix ends in an asterisk, unless logs with that prefix exist */
    static Logs prefix(CairnClient client, String prefix) {
        if (prefix.endsWith("*") && client.logs(prefix).list().findFirst().isEmpty()) {
            throw CliException.badArguments(
                    "no log begins with " + ShellWord.of(prefix) + "; give the prefix without the asterisk");
        }
        return client.logs(prefix);
    }
}
