package io.cairn.cli.machine;

import io.cairn.client.CairnClient;
import io.cairn.client.Machine;
import io.cairn.common.Bytes;
import picocli.CommandLine.Command;

@Command(name = "submit", description = "Runs a command of the cluster's state machine and prints its result")
public final class SubmitCommand extends MachineCommand {
    @Override
    protected CairnClient connect() {
        return globals().connectExactlyOnce();
    }

    @Override
    Bytes send(Machine machine, Bytes command) {
        return machine.submit(command);
    }
}
