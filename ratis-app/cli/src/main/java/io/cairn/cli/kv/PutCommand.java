package io.cairn.cli.kv;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.KvJson;
import io.cairn.client.CairnClient;
import io.cairn.client.Kv.PutResult;
import io.cairn.client.Op;
import io.cairn.client.PutOptions;
import io.cairn.common.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "put",
        description = {
            "Sets the value of a key",
            "",
            "If VALUE is omitted, the value is read from standard input. If the value begins with '-',"
                    + " put -- before it.",
            "",
            "Examples:",
            "  cairn put greeting hello",
            "  cairn put /app/config < config.json"
        })
public final class PutCommand extends ClientCommand implements TxnCommand.Operation {
    private static final String USE = "put command needs 1 argument and input from stdin or 2 arguments";
    private static final int KEY_AND_VALUE = 2;
    private static final int HEX = 16;

    @Parameters(
            paramLabel = "KEY [VALUE]",
            hideParamSyntax = true,
            arity = "0..*",
            description = "the key and its value")
    private List<String> args = new ArrayList<>();

    @Option(
            names = "--lease",
            paramLabel = "LEASE-ID",
            description = "hexadecimal ID of the lease to attach the key to (default: none)")
    private String lease = "0";

    @Option(names = "--prev-kv", description = "print the previous key-value pair")
    private boolean prevKv;

    @Option(names = "--ignore-value", description = "keep the key's current value")
    private boolean ignoreValue;

    @Option(names = "--ignore-lease", description = "keep the key's current lease")
    private boolean ignoreLease;

    private @Nullable Bytes fromInput;

    @Override
    public Op op() {
        checkArguments(false);
        return Op.put(key(), value(), options());
    }

    @Override
    protected void check() {
        rejectTableFormat();
        checkArguments(console().hasInput());
        options();
        if (args.size() == 1 && !ignoreValue) {
            fromInput = console().readAll();
        }
    }

    @Override
    protected int run(CairnClient client) {
        PutResult result = client.kv().put(key(), value(), options());
        output(() -> KvJson.put(result), () -> text().put(result));
        return ExitCode.OK;
    }

    private void checkArguments(boolean inputGiven) {
        if (args.isEmpty()) {
            throw badArguments(USE);
        }
        if (ignoreValue && args.size() > 1) {
            throw badArguments("put command needs only 1 argument when 'ignore-value' is set");
        }
        boolean valueGiven = args.size() == KEY_AND_VALUE || ignoreValue || inputGiven;
        if (args.size() > KEY_AND_VALUE || !valueGiven) {
            throw badArguments(USE);
        }
    }

    private Bytes key() {
        return Bytes.utf8(args.get(0));
    }

    private Bytes value() {
        if (args.size() == KEY_AND_VALUE) {
            return Bytes.utf8(args.get(1));
        }
        return fromInput == null ? Bytes.EMPTY : fromInput;
    }

    private PutOptions options() {
        PutOptions options = PutOptions.DEFAULTS;
        options = prevKv ? options.prevKv() : options;
        options = ignoreValue ? options.ignoreValue() : options;
        options = ignoreLease ? options.ignoreLease() : options;
        try {
            return options.lease(Long.parseLong(lease, HEX));
        } catch (NumberFormatException e) {
            throw badArguments(
                    "bad lease ID (strconv.ParseInt: parsing \"" + lease + "\": invalid syntax), expecting ID in Hex");
        }
    }
}
