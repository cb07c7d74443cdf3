package io.cairn.cli.logs;

import io.cairn.client.CairnClient;
import io.cairn.client.LogSource;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that select one log, or all logs with a prefix. */
final class SourceOptions {
    @Parameters(index = "0", paramLabel = "NAME", description = "name of the log, or a prefix with --prefix")
    private String name = "";

    @Option(
            names = "--prefix",
            description = "select all logs whose names begin with NAME, with their records in commit order")
    private boolean prefix;

    boolean isPrefix() {
        return prefix;
    }

    LogSource in(CairnClient client) {
        return prefix ? LogNames.prefix(client, name) : LogNames.literal(client, name);
    }
}
