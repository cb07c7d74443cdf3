package io.cairn.cli.logs;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.client.CairnClient;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Base64;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "read", description = "Prints the records of a log, one on each line")
final class ReadCommand extends ClientCommand {
    /**
     * How many records are printed between checks for a closed pipe. A check flushes the output, so it is not made
     * after every record.
     */
    private static final int RECORDS_PER_FLUSH = 256;

    @Parameters(paramLabel = "NAME", description = "the log")
    private String name = "";

    @Option(names = "--from", paramLabel = "POSITION", description = "the first position; default: the oldest record")
    private long from = Log.OLDEST;

    @Option(names = "--limit", paramLabel = "COUNT", description = "stop after this many records")
    private long limit = Long.MAX_VALUE;

    @Option(
            names = {"-f", "--follow"},
            description = "wait for new records at the end of the log")
    private boolean follow;

    @Option(names = "--positions", description = "print each record's position and a tab before it")
    private boolean positions;

    @Option(names = "--raw", description = "print no line feed after a record")
    private boolean raw;

    @Override
    protected void check() {
        rejectTableFormat();
        if (from < 0 || limit < 0) {
            throw CliException.badArguments("--from and --limit must not be negative");
        }
    }

    @Override
    protected int run(CairnClient client) throws InterruptedException {
        Log log = client.log(name);
        if (follow) {
            follow(log);
        } else {
            log.read(from).limit(limit).forEach(this::show);
        }
        return ExitCode.OK;
    }

    private void follow(Log log) throws InterruptedException {
        // Fail early on a mistyped endpoint, where following the log would wait forever.
        log.info();
        try (Log.Follower follower = log.follow(from)) {
            for (long shown = 0; shown < limit; shown++) {
                LogRecord entry = follower.poll(Duration.ZERO).orElse(null);
                if (entry == null) {
                    console().deliver();
                    entry = follower.next();
                }
                show(entry);
            }
        }
    }

    private void show(LogRecord entry) {
        output(() -> json(entry), () -> {
            PrintStream out = console().out();
            out.print(positions ? entry.position() + "\t" : "");
            out.writeBytes(text().shown(entry.value()));
            out.print(raw ? "" : "\n");
        });
        if (entry.position() % RECORDS_PER_FLUSH == 0) {
            console().deliver();
        }
    }

    private static Json json(LogRecord entry) {
        return new Json()
                .put("position", entry.position())
                .put("time", entry.time())
                .put("value", Base64.getEncoder().encodeToString(entry.value().unsafeArray()));
    }
}
