package io.cairn.cli.kv;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "compaction", aliases = "compact", description = "Compacts the history of the keys up to a revision")
public final class CompactionCommand extends ClientCommand {
    @Parameters(
            paramLabel = "REVISION",
            hideParamSyntax = true,
            arity = "0..*",
            description = "the oldest revision to keep")
    private List<String> args = new ArrayList<>();

    @Option(names = "--physical", description = "wait until disk space is freed")
    private boolean physical;

    @Override
    protected void check() {
        revision();
    }

    @Override
    protected int run(CairnClient client) {
        client.kv().compact(revision(), physical);
        console().line("compacted revision " + revision());
        return ExitCode.OK;
    }

    private long revision() {
        if (args.size() != 1) {
            throw badArguments("compaction command needs 1 argument");
        }
        try {
            return Long.parseLong(args.get(0));
        } catch (NumberFormatException e) {
            throw new CliException("strconv.ParseInt: parsing \"" + args.get(0) + "\": invalid syntax");
        }
    }
}
