package io.cairn.cli.undo;

import io.cairn.cli.backup.BackupKeys;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Moment;
import io.cairn.cli.text.ProgressLine;
import io.cairn.client.CairnClient;
import io.cairn.client.Header;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "revert",
        description = {
            "Makes the keys under a prefix what they were at a moment",
            "Keeps and reports keys that have changed more than once since, or after --until, and keys with leases.",
            "A MOMENT is " + Moment.FORMS + "."
        })
public final class RevertCommand extends RevertingCommand {
    @Option(names = "--prefix", paramLabel = "PREFIX", required = true, description = "empty for all keys")
    private String prefix = "";

    @Option(
            names = "--to",
            paramLabel = "MOMENT",
            description = "the state to go back to; with --from, by default the backup's")
    private @Nullable Moment to;

    @Option(
            names = "--until",
            paramLabel = "MOMENT",
            description = "take back only the changes up to here, such as the end of the mistake; default: now")
    private @Nullable Moment until;

    @Option(
            names = "--from",
            paramLabel = "BACKUP",
            description = "read the old state from this backup or snapshot file; of a directory or s3://BUCKET/PREFIX,"
                    + " from the first backup after --to, or else the newest")
    private @Nullable String from;

    @Option(names = "--force", description = "also revert keys that have changed more than once")
    private boolean force;

    @Override
    protected void check() {
        super.check();
        if (to == null && from == null) {
            throw CliException.badArguments("--to or --from is required");
        }
    }

    @Override
    String prefix() {
        return prefix;
    }

    @Override
    String arguments() {
        return (flag("to", to) + flag("until", until) + flag("from", from)).strip();
    }

    private static String flag(String name, @Nullable Object value) {
        return value == null ? "" : " --" + name + "=" + value;
    }

    @Override
    boolean force() {
        return force;
    }

    @Override
    void compare(CairnClient client, Header present, ProgressLine progress, KeyDiff.Sink sink)
            throws IOException, InterruptedException {
        long last = revisionAt(client, until, present);
        if (from == null) {
            long first = revisionAt(client, to, present);
            if (first > last && until != null) {
                throw CliException.badArguments("--until is before --to");
            }
            new KeyComparison(keysAt(client, first), keysAt(client, Math.max(first, last)), true).run(progress, sink);
        } else {
            compareWithBackup(from, keysAt(client, last), progress, sink);
        }
        if (isDryRun() && until == null) {
            console().error("add --until=" + last + " to keep the keys that change after this plan");
        }
    }

    private void compareWithBackup(String backup, SortedKeys after, ProgressLine progress, KeyDiff.Sink sink)
            throws IOException, InterruptedException {
        Path file = SavedPlan.temporaryFile(SavedPlan.createDirectory(staging().directory()));
        try {
            new BackupKeys(console(), staging()).export(backup, to, prefix, file);
            try (KeyFile before = new KeyFile(file)) {
                new KeyComparison(before, after, false).run(progress, sink);
            }
        } finally {
            Files.deleteIfExists(file);
        }
    }
}
