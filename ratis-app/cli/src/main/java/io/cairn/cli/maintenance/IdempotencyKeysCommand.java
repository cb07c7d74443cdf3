package io.cairn.cli.maintenance;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Maintenance.IdempotencyKeys;
import io.cairn.common.ByteSize;
import io.cairn.common.GoDuration;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "idempotency-keys",
        description = {
            "Shows or sets the retention of idempotency keys",
            "",
            "Also shows how much space the keys use. Shortening the retention also removes the existing"
                    + " keys that exceed it. If a client repeats a write with a removed key, the write is applied"
                    + " again.",
            "",
            "Example:",
            "  cairn idempotency-keys --retention=1h"
        })
public final class IdempotencyKeysCommand extends ClientCommand {
    @Option(
            names = "--retention",
            paramLabel = "DURATION",
            description = "how long to keep idempotency keys, from 1s to 24h. A new cluster keeps them for 24h")
    private @Nullable Duration retention;

    @Override
    protected int run(CairnClient client) {
        IdempotencyKeys keys = retention == null
                ? client.maintenance().idempotencyKeys()
                : client.maintenance().retainIdempotencyKeys(retention);
        output(
                new Json().put("retention_ms", keys.retention().toMillis()).put("bytes", keys.bytes()),
                "Idempotency keys are remembered for " + GoDuration.format(keys.retention()) + ", and use "
                        + ByteSize.format(keys.bytes()));
        return ExitCode.OK;
    }
}
