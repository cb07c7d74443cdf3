package io.cairn.cli.machine;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Json;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.MachineAdmin;
import io.cairn.common.Bytes;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "keys",
        description = {
            "Prints the keys and values of the state machine",
            "",
            "The keys are read in pages of about 1 MiB. Each page is read at a different time, so longer"
                    + " output may not be a consistent snapshot."
        })
final class MachineKeysCommand extends ClientCommand {
    @Parameters(
            paramLabel = "PREFIX",
            arity = "0..1",
            description = "print only the keys with this prefix (default: all keys)")
    private String prefix = "";

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "maximum number of keys to print, or 0 for no limit (default: 100)")
    private int limit = 100;

    @Option(names = "--keys-only", description = "print only the keys")
    private boolean keysOnly;

    @Override
    protected void check() {
        rejectTableFormat();
        if (limit < 0) {
            throw CliException.badArguments("--limit must not be negative");
        }
    }

    @Override
    protected int run(CairnClient client) {
        Bytes from = Bytes.EMPTY;
        int printed = 0;
        MachineAdmin.KeyPage page;
        do {
            page = client.machineAdmin().keys(Bytes.utf8(prefix), from, limit == 0 ? 0 : limit - printed, keysOnly);
            for (Map.Entry<Bytes, Bytes> entry : page.keys()) {
                print(entry.getKey(), entry.getValue());
                from = entry.getKey().next();
                printed++;
            }
            console().deliver();
        } while (page.more() && printed != limit);
        if (page.more()) {
            console().error("There are more keys; raise --limit, or give a longer prefix");
        }
        return MachineStatusCommand.confirm(client, console());
    }

    private void print(Bytes key, Bytes value) {
        output(() -> new Json().putBytes("key", key.unsafeArray()).putBytes("value", value.unsafeArray()), () -> {
            text().value(key);
            if (!keysOnly) {
                text().value(value);
            }
        });
    }
}
