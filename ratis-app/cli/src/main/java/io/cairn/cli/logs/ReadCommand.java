package io.cairn.cli.logs;

import io.cairn.cli.command.Consistency;
import io.cairn.cli.command.ReadingCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Cursor;
import io.cairn.client.Follower;
import io.cairn.client.LogRecord;
import io.cairn.client.LogSource;
import io.cairn.client.SerializableLogs;
import io.cairn.client.Start;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "read",
        description = {
            "Prints the records of a log, or of all logs with a prefix",
            "",
            "Prints one record per line, starting at the oldest record by default.",
            "",
            "With --cursor and a COMMAND, runs the command for each record, with the record on its standard input,"
                    + " and advances the cursor only if it exits with 0. Without a COMMAND, a record counts as"
                    + " processed once it is printed, so a pipe needs --at-most-once.",
            "",
            "Examples:",
            "  cairn log read orders --last=10 --follow",
            "  cairn log read --prefix order/ --tag=customer:17 --reverse --limit=1",
            "  cairn log read --prefix order/ --cursor=mailer -- ./send-mail.sh",
            "  cairn log read --prefix order/ --cursor=mailer --peek"
        })
final class ReadCommand extends ReadingCommand.WithAt {
    /**
     * How many records are printed between checks for a closed pipe. A check flushes the output, so it is not made after
     * every record.
     */
    private static final int RECORDS_PER_FLUSH = 256;

    @Mixin
    private final SourceOptions source = new SourceOptions();

    @Mixin
    private final StartOptions start = new StartOptions();

    @Mixin
    private final Consistency consistency = new Consistency();

    @Option(
            names = "--cursor",
            paramLabel = "NAME",
            description = "start at this cursor, and advance the cursor past the processed records")
    private @Nullable String cursor;

    @Option(names = "--peek", description = "with --cursor, print the records without advancing the cursor")
    private boolean peek;

    @Option(
            names = "--at-most-once",
            description = "with --cursor, write to a pipe, although the records in it are lost if its reader fails")
    private boolean atMostOnce;

    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "with --cursor, the command to run for each record. It must follow --")
    private List<String> command = new ArrayList<>();

    @Spec
    private @Nullable CommandSpec spec;

    @Option(names = "--limit", paramLabel = "COUNT", description = "stop after this many records")
    private long limit = Long.MAX_VALUE;

    @Option(
            names = {"-f", "--follow"},
            description = "keep printing new records as they are appended")
    private boolean follow;

    @Option(names = "--sequences", description = "print the sequence number and a tab before each record")
    private boolean sequences;

    @Option(
            names = "--positions",
            description = "print the position and a tab before each record. With --prefix, also print the name of the"
                    + " log")
    private boolean positions;

    @Option(names = "--raw", description = "do not print a line feed after each record")
    private boolean raw;

    @Option(names = "--reverse", description = "print the newest record first")
    private boolean reverse;

    private long shown;

    @Override
    protected void check() {
        rejectTableFormat();
        if (limit < 0) {
            throw CliException.badArguments("--limit must not be negative");
        }
        if (cursor != null && start.isGiven()) {
            throw CliException.badArguments(
                    "--cursor cannot be combined with a start position. To move the cursor, use `cairn log cursor"
                            + " reset`");
        }
        if (isOffline() && (follow || (cursor != null && !peek))) {
            throw CliException.badArguments(
                    "--offline cannot be combined with --follow, or with --cursor without --peek");
        }
        if (peek && (cursor == null || follow)) {
            throw CliException.badArguments("--peek needs --cursor, and cannot be combined with --follow");
        }
        if (reverse && (cursor != null || follow || start.isGiven())) {
            throw CliException.badArguments(
                    "--reverse begins at the newest record, and cannot be combined with a start position, --cursor or --follow");
        }
        if (!command.isEmpty()) {
            checkCommand();
        }
        if (atMostOnce && (cursor == null || peek || !command.isEmpty())) {
            throw CliException.badArguments(
                    "--at-most-once needs --cursor, and cannot be combined with --peek or a command");
        }
        if (cursor != null
                && !peek
                && command.isEmpty()
                && !atMostOnce
                && console().writesToPipe()) {
            throw CliException.badArguments(
                    "the cursor would pass records that the program behind the pipe has not processed. Name that program"
                            + " after --, or add --peek to leave the cursor alone, or --at-most-once to accept the loss");
        }
        consistency.check();
        if (consistency.isSerializable() && (cursor != null || isOffline())) {
            throw CliException.badArguments("--consistency=s cannot be combined with --cursor or --offline");
        }
        start.check(console());
    }

    private void checkCommand() {
        RecordCommand.requireDashes(Objects.requireNonNull(spec), command);
        if (cursor == null || peek || sequences || positions || wantsJson()) {
            throw CliException.badArguments(
                    "a command needs --cursor, and cannot be combined with --peek, --sequences, --positions or JSON output");
        }
    }

    @Override
    protected CairnClient connect() {
        return cursor == null || peek ? super.connect() : globals().connectExactlyOnce();
    }

    @Override
    protected int run(CairnClient client) throws InterruptedException {
        LogSource logs = cursor == null ? source.in(client) : source.forCursor(client, cursor, console());
        if (cursor != null) {
            readAt(logs, cursor);
        } else if (consistency.isSerializable()) {
            SerializableLogs stale =
                    consistency.maxStaleness().map(logs::serializable).orElseGet(logs::serializable);
            print(stale::readBackwards, stale::follow, stale::read);
        } else {
            print(logs::readBackwards, logs::follow, logs::read);
        }
        return ExitCode.OK;
    }

    private void print(
            Supplier<Stream<LogRecord>> backwards,
            Function<Start, Follower> subscribe,
            BiFunction<Start, Long, Stream<LogRecord>> read)
            throws InterruptedException {
        if (reverse) {
            backwards.get().limit(limit).forEach(this::show);
        } else if (follow) {
            try (Follower subscriber = subscribe.apply(start.value())) {
                follow(subscriber, Long.MAX_VALUE, printed -> {});
            }
        } else {
            read.apply(start.value(), limit).forEach(this::show);
        }
    }

    private void readAt(LogSource logs, String name) throws InterruptedException {
        try {
            if (peek) {
                logs.peek(name).limit(limit).forEach(this::show);
            } else {
                consume(logs, name);
            }
        } catch (CairnException e) {
            if (e.kind() == CairnException.Kind.TRIMMED || e.kind() == CairnException.Kind.DELETED) {
                console().error("To continue without the missed records, run " + source.skipRemovedAdvice(name));
            }
            throw e;
        }
    }

    private void consume(LogSource logs, String name) throws InterruptedException {
        try (Cursor consumer = logs.cursor(name)) {
            long end = follow
                    ? Long.MAX_VALUE
                    : logs.read(Start.last(1), 1).mapToLong(LogRecord::sequence).sum();
            if (!command.isEmpty()) {
                runCommand(consumer, end);
            } else if (consumer.startedAfter() < end) {
                follow(consumer, end, consumer::commit);
            }
        }
    }

    private void runCommand(Cursor consumer, long end) throws InterruptedException {
        RecordCommand worker = new RecordCommand(command, raw);
        for (long done = 0, reached = consumer.startedAfter(); done < limit && reached < end; done++) {
            LogRecord record = consumer.next();
            int exitCode = record.isRedacted() ? 0 : worker.runUntilSignal(record);
            if (exitCode != 0) {
                throw new CliException("the command exited with " + exitCode + " for record " + record.position()
                        + " of " + record.log() + "; the cursor stays before that record");
            }
            consumer.commit(record);
            reached = record.sequence();
        }
    }

    /**
     * Prints records until {@code --limit} or {@code end} is reached.
     *
     * @param end the sequence number of the last record to print
     * @param printed receives the last printed record after each flush of the output
     */
    private void follow(Follower subscriber, long end, Consumer<LogRecord> printed) throws InterruptedException {
        for (long reached = 0; shown < limit && reached < end; ) {
            LogRecord last = subscriber.next();
            show(last);
            while (shown < limit && last.sequence() < end && shown % RECORDS_PER_FLUSH != 0) {
                Optional<LogRecord> ready = subscriber.poll(Duration.ZERO);
                if (ready.isEmpty()) {
                    break;
                }
                last = ready.get();
                show(last);
            }
            console().deliver();
            printed.accept(last);
            reached = last.sequence();
        }
    }

    private void show(LogRecord record) {
        output(() -> RecordLine.json(record), () -> {
            PrintStream out = console().out();
            out.print(sequences ? record.sequence() + "\t" : "");
            out.print(positions ? (source.isPrefix() ? record.log() + "\t" : "") + record.position() + "\t" : "");
            out.writeBytes(text().shown(record.value()));
            out.print(raw ? "" : "\n");
        });
        if (++shown % RECORDS_PER_FLUSH == 0) {
            console().deliver();
        }
    }
}
