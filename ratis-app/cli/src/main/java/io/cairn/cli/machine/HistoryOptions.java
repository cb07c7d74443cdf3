package io.cairn.cli.machine;

import io.cairn.cli.text.CliException;
import io.cairn.tools.restore.ArchivedHistory;
import io.cairn.tools.restore.OfflineSource;
import picocli.CommandLine.Option;

/** The options that select a part of the archive. */
final class HistoryOptions {
    @Option(names = "--from-index", paramLabel = "N", description = "with --offline, begin at this Raft log entry")
    private long from;

    @Option(names = "--to-index", paramLabel = "N", description = "with --offline, end with this Raft log entry")
    private long to = Long.MAX_VALUE;

    boolean isGiven() {
        return from != 0 || to != Long.MAX_VALUE;
    }

    ArchivedHistory of(OfflineSource source) {
        if (from < 0 || to < from) {
            throw CliException.badArguments("--from-index must be from 0 to --to-index");
        }
        return new ArchivedHistory(source, from, to);
    }
}
