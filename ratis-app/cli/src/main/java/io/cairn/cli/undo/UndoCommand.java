package io.cairn.cli.undo;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Moment;
import io.cairn.cli.text.ProgressLine;
import io.cairn.client.CairnClient;
import io.cairn.client.Header;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "undo",
        description = {
            "Takes back the changes of one revision",
            "Keeps and reports keys that have changed since, and keys with leases."
        })
public final class UndoCommand extends RevertingCommand {
    @Parameters(paramLabel = "REVISION", description = "as shown by `cairn history KEY`")
    private long revision;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "only for keys with this prefix; faster, since all keys under it are read")
    private String prefix = "";

    @Override
    protected void check() {
        super.check();
        if (revision <= 1) {
            throw CliException.badArguments("the first revision with a change is 2");
        }
    }

    @Override
    String prefix() {
        return prefix;
    }

    @Override
    String arguments() {
        return "revision " + revision;
    }

    @Override
    boolean force() {
        return true;
    }

    @Override
    void compare(CairnClient client, Header present, ProgressLine progress, KeyDiff.Sink sink)
            throws IOException, InterruptedException {
        SortedKeys after = keysAt(client, revisionAt(client, new Moment.Revision(revision), present));
        new KeyComparison(keysAt(client, revision - 1), after, true).run(progress, sink);
    }
}
