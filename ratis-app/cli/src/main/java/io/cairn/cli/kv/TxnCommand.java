package io.cairn.cli.kv;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.InputLines;
import io.cairn.cli.text.KvJson;
import io.cairn.client.CairnClient;
import io.cairn.client.Compare;
import io.cairn.client.Kv.TxnResult;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "txn",
        description = {
            "Runs a transaction that is read from standard input",
            "",
            "The input has three sections: the comparisons, the operations to run if all comparisons"
                    + " succeed, and the operations to run otherwise. Each section has one item per line and ends"
                    + " with an empty line.",
            "",
            "A comparison tests mod, create, ver, val or lease with =, !=, < or >:",
            "  mod(\"key\") > \"3\"",
            "",
            "An operation is put, get or del, with the flags of that command:",
            "  put key value",
            "",
            "Example:",
            "  printf 'ver(\"a\") = \"0\"\\n\\nput a 1\\n\\nget a\\n\\n' | cairn txn"
        })
public final class TxnCommand extends ClientCommand {
    @Option(
            names = {"-i", "--interactive"},
            description = "prompt for each section")
    private boolean interactive;

    @Parameters(arity = "0..*", hidden = true)
    private List<String> args = new ArrayList<>();

    private Txn txn = Txn.when();

    @Override
    protected void check() {
        if (!args.isEmpty()) {
            throw badArguments("txn command does not accept argument");
        }
        rejectTableFormat();
        InputLines in = new InputLines(console());
        Txn conditions = Txn.when(section(in, "compares", TxnParser::condition).toArray(Compare[]::new));
        Txn first = conditions.then(section(in, "success requests (get, put, del)", TxnParser::operation)
                .toArray(Op[]::new));
        txn = first.otherwise(section(in, "failure requests (get, put, del)", TxnParser::operation)
                .toArray(Op[]::new));
        if (!interactive && console().hasInput()) {
            requireEnd(in);
        }
    }

    private static void requireEnd(InputLines in) {
        for (Optional<String> line = in.next(); line.isPresent(); line = in.next()) {
            if (!line.get().isEmpty()) {
                throw new CliException(
                        ExitCode.INVALID_INPUT,
                        "line " + in.number()
                                + " follows the three sections of the transaction; each empty line ends a section");
            }
        }
    }

    @Override
    protected int run(CairnClient client) {
        TxnResult result = client.kv().commit(txn);
        output(() -> KvJson.txn(result), () -> text().txn(result));
        return ExitCode.OK;
    }

    private void prompt(String text) {
        if (interactive) {
            console().line(text);
            console().flush();
        }
    }

    private <T> List<T> section(InputLines in, String name, Function<String, T> parser) {
        prompt(name + ":");
        List<T> parsed = new ArrayList<>();
        for (Optional<String> line = in.next(); line.isPresent(); line = in.next()) {
            if (line.get().isEmpty()) {
                return parsed;
            }
            try {
                parsed.add(parser.apply(line.get()));
            } catch (CliException invalid) {
                throw new CliException(
                        ExitCode.INVALID_INPUT,
                        invalid.getMessage() + "\nThe mistake is in line " + in.number() + ", among the " + name);
            }
        }
        throw new CliException(ExitCode.INVALID_INPUT, "EOF\nThe input ends before the empty line after the " + name);
    }

    /** A command that can also be an operation of a transaction. */
    interface Operation {
        /** Returns the operation that the arguments describe. */
        Op op();
    }
}
