package io.cairn.cli.logs;

import io.cairn.cli.command.SupervisedProcess;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Json;
import io.cairn.client.LogRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Model.CommandSpec;

/**
 * A user's command that processes one record, and shares the output of this process.
 *
 * @param raw whether to omit the line feed after the record
 */
record RecordCommand(List<String> command, boolean raw) {
    /** How long the command may take to clean up after SIGTERM. Its record may be delivered again meanwhile. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    /** Throws unless the command is separated from the options by two dashes, so that a mistyped argument never runs. */
    static void requireDashes(CommandSpec spec, List<String> command) {
        List<String> given = spec.commandLine().getParseResult().originalArgs();
        if (given.indexOf("--") < 0 || given.indexOf("--") >= given.size() - command.size()) {
            throw CliException.badArguments("unexpected argument " + command.get(0) + "; a command must follow --");
        }
    }

    /**
     * Returns the exit code.
     *
     * @throws CliException if the command cannot be started
     */
    private int run(LogRecord record, int attempt, SupervisedProcess process) throws InterruptedException {
        try {
            // A command that does not read its input must not block the thread that can end it.
            return process.run(
                            builder(record, attempt),
                            started -> Thread.startVirtualThread(() -> feed(started, record)),
                            new CompletableFuture<>())
                    .orElseThrow();
        } catch (IOException e) {
            throw new CliException(String.valueOf(e.getMessage()));
        }
    }

    /** Like {@link #run(LogRecord, int, SupervisedProcess)}. An interrupt ends the command. */
    int run(LogRecord record, int attempt) throws InterruptedException {
        return run(record, attempt, new SupervisedProcess(GRACE));
    }

    /** Like {@link #run(LogRecord, int)}, but a signal to this process ends the command too. */
    int runUntilSignal(LogRecord record) throws InterruptedException {
        SupervisedProcess process = new SupervisedProcess(GRACE);
        Thread hook = new Thread(process::stop);
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            int exitCode = run(record, 1, process);
            Runtime.getRuntime().removeShutdownHook(hook);
            return exitCode;
        } catch (IllegalStateException shuttingDown) {
            throw new InterruptedException("the command was stopped");
        }
    }

    private ProcessBuilder builder(LogRecord record, int attempt) {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE);
        builder.environment()
                .putAll(Map.of(
                        "RECORD_LOG",
                        record.log(),
                        "RECORD_ATTEMPT",
                        Integer.toString(attempt),
                        "RECORD_POSITION",
                        Long.toString(record.position()),
                        "RECORD_SEQUENCE",
                        Long.toString(record.sequence())));
        builder.environment().put("RECORD_TAGS", String.join("\n", record.tags()));
        Json headers = new Json();
        record.headers().forEach(headers::put);
        builder.environment().put("RECORD_HEADERS", Json.text(headers));
        return builder;
    }

    private void feed(Process process, LogRecord record) {
        try (OutputStream in = process.getOutputStream()) {
            in.write(record.value().unsafeArray());
            if (!raw) {
                in.write('\n');
            }
        } catch (IOException closed) {
            // The command need not read its input. Its exit code decides.
        }
    }
}
