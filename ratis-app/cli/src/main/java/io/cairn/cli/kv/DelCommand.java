package io.cairn.cli.kv;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.KvJson;
import io.cairn.client.CairnClient;
import io.cairn.client.DeleteOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.Kv.DeleteResult;
import io.cairn.client.Op;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "del", description = "Removes the specified key or range of keys [key, range_end)")
public final class DelCommand extends ClientCommand implements TxnCommand.Operation {
    @Parameters(
            paramLabel = "KEY [RANGE_END]",
            hideParamSyntax = true,
            arity = "0..*",
            description = "a key, or the range [KEY, RANGE_END)")
    private List<String> args = new ArrayList<>();

    @Option(names = "--prefix", description = "delete keys with this prefix")
    private boolean prefix;

    @Option(names = "--from-key", description = "delete keys greater than or equal to KEY")
    private boolean fromKey;

    @Option(names = "--prev-kv", description = "print the deleted key-value pairs")
    private boolean prevKv;

    @Override
    public Op op() {
        return Op.delete(range(), options());
    }

    @Override
    protected void check() {
        rejectTableFormat();
        range();
    }

    @Override
    protected int run(CairnClient client) {
        DeleteResult result = client.kv().delete(range(), options());
        if (wantsJson()) {
            print(KvJson.delete(result));
        } else {
            text().delete(result);
        }
        return ExitCode.OK;
    }

    private KeyRange range() {
        return KeyRangeArguments.parse("del", args, prefix, fromKey);
    }

    private DeleteOptions options() {
        return prevKv ? DeleteOptions.DEFAULTS.prevKv() : DeleteOptions.DEFAULTS;
    }
}
