package io.cairn.cli.machine;

import io.cairn.cli.command.ReadingCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.client.CairnClient;
import io.cairn.common.Bytes;
import java.util.Base64;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "keys",
        description = {
            "Prints the keys and values of the state machine",
            "",
            "All keys are from one state, while writes continue. 'cairn machine import' reads the JSON output.",
            "",
            "Examples:",
            "  cairn machine keys account/ --offline=backups --at=index:1200 --run-code",
            "  cairn machine keys --limit=0 -w json > keys.jsonl"
        })
final class MachineKeysCommand extends ReadingCommand.WithAt {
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
    protected int run(CairnClient client) throws InterruptedException {
        boolean hasMore = client.machineAdmin().exportKeys(Bytes.utf8(prefix), limit, keysOnly, page -> {
            page.keys().forEach(entry -> print(entry.getKey(), entry.getValue()));
            console().deliver();
        });
        if (hasMore) {
            console().error("There are more keys; raise --limit, or give a longer prefix");
        }
        return isOffline() ? ExitCode.OK : MachineStatusCommand.confirm(client, console());
    }

    private void print(Bytes key, Bytes value) {
        output(() -> json(key, value), () -> {
            text().value(key);
            if (!keysOnly) {
                text().value(value);
            }
        });
    }

    /** An empty value is printed too, so that an import can tell it from one that was left out. */
    private Json json(Bytes key, Bytes value) {
        Json json = new Json().putBytes("key", key.unsafeArray());
        return keysOnly ? json : json.put("value", Base64.getEncoder().encodeToString(value.unsafeArray()));
    }
}
