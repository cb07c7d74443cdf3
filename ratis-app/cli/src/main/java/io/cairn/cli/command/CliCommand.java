package io.cairn.cli.command;

import io.cairn.cli.command.GlobalOptions.Format;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Console;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.tools.ToolException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** A command with the global options. Extend {@link ClientCommand} instead if it talks to a cluster. */
public abstract class CliCommand implements Callable<Integer> {
    /**
     * The start of a custom synopsis. A command needs a custom synopsis if it validates its own argument count in order
     * to fail with etcdctl's error messages.
     */
    public static final String SYNOPSIS = "${COMMAND-FULL-NAME} [OPTIONS] ";

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it before it calls anything
    private CommandSpec spec;

    /** Validates the arguments. Called before {@link #run()}, whose effects may be irreversible. */
    protected void check() {}

    /** Runs the command and returns its exit code. */
    protected abstract int run() throws IOException, InterruptedException;

    @Override
    public final Integer call() {
        Arguments.requireLiteral(spec);
        globals().format();
        check();
        try {
            return run();
        } catch (IOException e) {
            throw new CliException(ToolException.describe(e));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCode.INTERRUPTED;
        }
    }

    protected final GlobalOptions globals() {
        return root().globals();
    }

    protected final Console console() {
        return root().console();
    }

    protected final boolean wantsJson() {
        return globals().format() == Format.JSON;
    }

    /** Rejects the table format for keys and values up front. etcdctl rejects it only after sending the request. */
    protected final void rejectTableFormat() {
        if (globals().format() == Format.TABLE) {
            throw new CliException(ExitCode.BAD_FEATURE, "table not supported as output format");
        }
    }

    protected final void print(Object json) {
        console().line(Json.text(json));
    }

    /** Prints a result as JSON if {@code --write-out} requests it, and otherwise as text. */
    protected final void output(Supplier<?> json, Runnable text) {
        if (wantsJson()) {
            print(json.get());
        } else {
            text.run();
        }
    }

    protected final void output(Object json, String... lines) {
        output(() -> json, () -> List.of(lines).forEach(console()::line));
    }

    protected final void output(Object json, Table columns) {
        output(() -> json, () -> printColumns(columns));
    }

    /** Prints rows like etcdctl, whose simple format separates cells by commas. */
    protected final void print(Table table) {
        if (globals().format() == Format.TABLE) {
            table.printWithBorders(console());
        } else {
            table.printWithCommas(console());
        }
    }

    /** Prints rows for a command that etcdctl does not have. In the simple format, the columns are aligned. */
    protected final void printColumns(Table table) {
        if (globals().format() == Format.TABLE) {
            table.printWithBorders(console());
        } else {
            table.printColumns(console());
        }
    }

    private Root root() {
        return (Root) spec.root().userObject();
    }

    /** The top-level command, which holds the options and the console that all subcommands share. */
    public interface Root {
        GlobalOptions globals();

        Console console();
    }
}
