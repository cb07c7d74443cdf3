package io.cairn.cli.machine;

import io.cairn.client.CairnClient;
import io.cairn.client.Machine;
import io.cairn.common.Bytes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "submit", description = "Runs a command of the cluster's state machine and prints its result")
public final class SubmitCommand extends MessageCommand {
    @Option(
            names = "--idempotency-key",
            paramLabel = "KEY",
            description =
                    "for 24 hours, the same command with this key returns the first result instead of running again")
    private String idempotencyKey = "";

    @Override
    protected CairnClient connect() {
        return globals().connectExactlyOnce();
    }

    @Override
    Bytes send(Machine machine, Bytes command) {
        return machine.submit(command, idempotencyKey);
    }
}
