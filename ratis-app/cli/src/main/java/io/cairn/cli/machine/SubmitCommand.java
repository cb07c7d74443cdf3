package io.cairn.cli.machine;

import io.cairn.client.CairnClient;
import io.cairn.client.Machine;
import io.cairn.common.Bytes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "submit",
        description = {
            "Submits a command to the state machine",
            "",
            "Prints the result. The state machine defines the format of the command.",
            "",
            "Example:",
            "  cairn submit '{\"Deposit\": {\"account\": \"ana\", \"amount\": 10}}'"
        })
public final class SubmitCommand extends MachineRequestCommand {
    @Option(
            names = "--idempotency-key",
            paramLabel = "KEY",
            description = "run the command only once. If it is repeated with this key within 24 hours, print the first"
                    + " result")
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
