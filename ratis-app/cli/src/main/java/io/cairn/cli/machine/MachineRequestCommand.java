package io.cairn.cli.machine;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.client.CairnClient;
import io.cairn.client.Machine;
import io.cairn.common.Bytes;
import io.cairn.common.Utf8;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import picocli.CommandLine.Parameters;

/** A command that sends one message to the state machine and prints its result. */
abstract class MachineRequestCommand extends ClientCommand {
    @Parameters(
            paramLabel = "WORD",
            arity = "0..*",
            description =
                    "text to send. Multiple words are joined with spaces (default: standard input, without a byte order mark)")
    private List<String> words = new ArrayList<>();

    abstract Bytes send(Machine machine, Bytes message);

    @Override
    protected void check() {
        rejectTableFormat();
        if (words.isEmpty() && !console().hasInput()) {
            throw CliException.badArguments("nothing to send: give it as arguments or on standard input");
        }
    }

    @Override
    protected final int run(CairnClient client) {
        Bytes message =
                words.isEmpty() ? Utf8.withoutByteOrderMark(console().readAll()) : Bytes.utf8(String.join(" ", words));
        Bytes result = send(client.machine(), message);
        output(
                () -> new Json().put("result", Base64.getEncoder().encodeToString(result.unsafeArray())),
                () -> text().value(result));
        return ExitCode.OK;
    }
}
