package io.cairn.cli.undo;

import io.cairn.tools.undo.Changes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "undo",
        description = {
            "Reverts the changes of one revision",
            "",
            "The command skips and reports keys that have a lease and keys that have changed since that" + " revision.",
            "",
            "Example:",
            "  cairn undo 4711 --prefix=/app/ --plan"
        })
public final class UndoCommand extends RevertingCommand {
    @Parameters(paramLabel = "REVISION", description = "revision to undo, as shown by 'cairn history KEY'")
    private long revision;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "undo only the changes to keys with this prefix. This is faster, because the command"
                    + " otherwise reads all keys")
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
