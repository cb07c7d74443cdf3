package io.cairn.cli.undo;

import io.cairn.tools.undo.Changes;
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
    String prefix() {
        return prefix;
    }

    @Override
    Changes changes() {
        return new Changes.OfRevision(revision);
    }
}
