package io.cairn.cli.kv;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.KvJson;
import io.cairn.client.CairnClient;
import io.cairn.client.DeleteOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.Kv.DeleteResult;
import io.cairn.client.Op;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "del", description = "Deletes a key or a range of keys")
public final class DelCommand extends ClientCommand implements TxnCommand.Operation {
    @Mixin
    private final KeyRangeArguments keys = new KeyRangeArguments();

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
        output(() -> KvJson.delete(result), () -> text().delete(result));
        return ExitCode.OK;
    }

    private KeyRange range() {
        return keys.range("del", prefix, fromKey);
    }

    private DeleteOptions options() {
        return prevKv ? DeleteOptions.DEFAULTS.prevKv() : DeleteOptions.DEFAULTS;
    }
}
