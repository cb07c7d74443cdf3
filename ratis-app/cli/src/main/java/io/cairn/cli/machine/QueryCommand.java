package io.cairn.cli.machine;

import io.cairn.cli.command.Consistency;
import io.cairn.client.Machine;
import io.cairn.common.Bytes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "query",
        description = {
            "Runs a read-only query on the state machine",
            "",
            "Prints the result. The state machine defines the format of the query.",
            "",
            "Example:",
            "  cairn query '{\"account\": \"ana\"}'"
        })
public final class QueryCommand extends MachineRequestCommand {
    @Mixin
    private final Consistency consistency = new Consistency();

    @Override
    protected void check() {
        super.check();
        consistency.check();
    }

    @Override
    Bytes send(Machine machine, Bytes query) {
        Machine reader = consistency.isSerializable()
                ? consistency.maxStaleness().map(machine::serializable).orElseGet(machine::serializable)
                : machine;
        return reader.query(query);
    }
}
