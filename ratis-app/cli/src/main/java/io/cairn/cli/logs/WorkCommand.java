package io.cairn.cli.logs;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.CursorConsumer;
import io.cairn.client.Job;
import io.cairn.client.Log;
import io.cairn.client.LogSource;
import io.cairn.client.Logs;
import io.cairn.client.Op;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

@Command(
        name = "work",
        description = {
            "Runs a command for each job of a work queue",
            "",
            "Any number of workers can share a queue. The command gets a record on its standard input, and completes the"
                    + " job if it exits with 0. Otherwise the job is retried with a backoff, while the other jobs continue.",
            "",
            "Example:",
            "  cairn log work mails --name=senders --concurrency=8 -- ./send-mail.sh"
        })
final class WorkCommand extends ClientCommand {
    private static final Duration DRAIN_CHECK_INTERVAL = Duration.ofMillis(200);

    /** The exit codes after SIGHUP, SIGINT and SIGTERM. */
    private static final Set<Integer> STOPPED = Set.of(129, 130, 143);

    /** How long after its command this process may notice a signal to their process group. */
    private static final Duration SIGNAL_DELAY_MAX = Duration.ofSeconds(2);

    /** Like that, for a command that may have caught the signal. It is short, because every failed job waits this long. */
    private static final Duration SIGNAL_DELAY = Duration.ofMillis(100);

    private final CountDownLatch signalled = new CountDownLatch(1);

    @Mixin
    private final SourceOptions source = new SourceOptions();

    @Option(
            names = "--name",
            required = true,
            paramLabel = "QUEUE",
            description = "name of the queue, which is created if it does not exist")
    private String queue = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "COMMAND",
            description = "the command to run. It must follow --")
    private List<String> command = new ArrayList<>();

    @Option(names = "--concurrency", paramLabel = "COUNT", description = "number of jobs to run at a time (default: 1)")
    private int concurrency = 1;

    @Option(
            names = "--max-attempts",
            paramLabel = "COUNT",
            description = "number of attempts before a job becomes a dead letter (default: no limit)")
    private @Nullable Integer maxAttempts;

    @Option(
            names = "--job-timeout",
            paramLabel = "DURATION",
            description = "time after which a command is ended, and its attempt has failed (default: 5m)")
    private @Nullable Duration timeout;

    @Option(names = "--drain", description = "exit once all jobs are complete, instead of waiting for more")
    private boolean drains;

    @Option(names = "--raw", description = "do not give the command a line feed after the record")
    private boolean raw;

    @Spec
    private @Nullable CommandSpec spec;

    @Override
    protected void check() {
        RecordCommand.requireDashes(Objects.requireNonNull(spec), command);
    }

    @Override
    protected CairnClient connect() {
        return globals().connectExactlyOnce();
    }

    @Override
    protected int run(CairnClient client) throws InterruptedException {
        if (drains && isUnknown(source.in(client))) {
            throw new CliException(
                    "there is no such log and no queue " + queue + ", so there is nothing to drain; check the name");
        }
        LogSource logs = source.forCursor(client, queue, console());
        CompletableFuture<Void> ended = new CompletableFuture<>();
        try (CursorConsumer worker = start(logs, ended)) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> closeOnSignal(worker)));
            worker.stopped().whenComplete((stopped, failure) -> {
                if (failure == null) {
                    ended.complete(null);
                } else {
                    ended.completeExceptionally(failure);
                }
            });
            await(logs, ended);
        }
        return ExitCode.OK;
    }

    private boolean isUnknown(LogSource logs) {
        return logs.cursors().stream().noneMatch(cursor -> cursor.name().equals(queue))
                && !source.hasTag()
                && (logs instanceof Logs all
                        ? all.list().findAny().isEmpty()
                        : ((Log) logs).info().next() == 1)
                && logs.delayed().findAny().isEmpty();
    }

    private void closeOnSignal(CursorConsumer worker) {
        worker.stop();
        signalled.countDown();
        worker.close();
    }

    private CursorConsumer start(LogSource logs, CompletableFuture<Void> ended) {
        try {
            ConsumerOptions options = ConsumerOptions.DEFAULTS.concurrency(concurrency);
            options = maxAttempts == null ? options : options.maxAttempts(maxAttempts);
            return logs.work(
                    queue, timeout == null ? options : options.handlerTimeout(timeout), job -> handle(job, ended));
        } catch (IllegalArgumentException e) {
            throw CliException.badArguments(e);
        }
    }

    private List<Op> handle(Job job, CompletableFuture<Void> ended) throws IOException, InterruptedException {
        int exitCode;
        try {
            exitCode = new RecordCommand(command, raw).run(job.record(), job.attempt());
        } catch (CliException cannotStart) {
            ended.completeExceptionally(cannotStart);
            throw outage("the command cannot be started");
        }
        if (exitCode != 0) {
            if (signalled.await(
                    (STOPPED.contains(exitCode) ? SIGNAL_DELAY_MAX : SIGNAL_DELAY).toNanos(), TimeUnit.NANOSECONDS)) {
                throw outage("the worker and its command were stopped");
            }
            IOException failed = new IOException("the command exited with " + exitCode);
            // The worker logs a failure with its stack trace, which says nothing about another process.
            failed.setStackTrace(new StackTraceElement[0]);
            throw failed;
        }
        return List.of();
    }

    /** Returns a failure for which no job is to blame, and which therefore uses up no attempt. */
    private static CairnException outage(String message) {
        return new CairnException(CairnException.Kind.UNAVAILABLE, CairnException.Applied.NO, message, null);
    }

    private void await(LogSource logs, CompletableFuture<Void> ended) throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        ended.whenComplete((stopped, failure) -> done.countDown());
        while (!done.await(DRAIN_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)) {
            if (drains && isDrained(logs)) {
                return;
            }
        }
        try {
            ended.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    private boolean isDrained(LogSource logs) {
        try {
            return logs.cursors().stream()
                    .anyMatch(cursor -> cursor.name().equals(queue)
                            && cursor.queue().isPresent()
                            && cursor.lag() == 0
                            && !cursor.lagIncomplete());
        } catch (CairnException e) {
            if (!e.isTransient()) {
                throw e;
            }
            return false;
        }
    }
}
