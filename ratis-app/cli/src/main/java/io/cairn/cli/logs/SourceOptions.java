package io.cairn.cli.logs;

import io.cairn.client.CairnClient;
import io.cairn.client.LogSource;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Selects one log or a prefix. */
final class SourceOptions {
    @Parameters(index = "0", paramLabel = "NAME", description = "the log")
    private String name = "";

    @Option(names = "--prefix", description = "all logs whose names begin with NAME, in the order of their commits")
    private boolean prefix;

    boolean isPrefix() {
        return prefix;
    }

    LogSource in(CairnClient client) {
        return prefix ? client.logs(name) : client.log(name);
    }
}
