package io.cairn.cli.kv;

import static io.cairn.cli.command.CliCommand.SYNOPSIS;
import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.concurrency.HeldLock;
import io.cairn.client.concurrency.Locks;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "lock",
        customSynopsis = SYNOPSIS + "NAME [COMMAND [ARG...]]",
        description = {
            "Acquires a named lock",
            "",
            "Without COMMAND, holds the lock until interrupted. With COMMAND, runs the command while"
                    + " holding the lock, then releases the lock and exits with the command's exit code.",
            "",
            "Example:",
            "  cairn lock deploy -- ./deploy.sh --all"
        })
public final class LockCommand extends LockHoldingCommand {
    @Option(names = "--ttl", paramLabel = "SECONDS", description = "TTL of the lock's lease (default: 10)")
    private long ttl = 10;

    private final ChildProcess command = new ChildProcess();

    @Override
    protected void check() {
        rejectTableFormat();
        if (args().isEmpty()) {
            throw badArguments("lock takes a lock name argument and an optional command to execute");
        }
    }

    @Override
    protected int run(CairnClient client) {
        Locks locks = Locks.of(client).ttl(Duration.ofSeconds(Math.max(1, ttl)));
        return whileHolding(() -> locks.acquire(name()), lock -> {
            if (args().size() > 1) {
                return execute(lock);
            }
            show(client, lock);
            throw awaitLoss(lock);
        });
    }

    /** Stops the child command first, because it must not run at the same time as the lock's next holder. */
    @Override
    int terminated() {
        command.stop();
        return args().size() > 1 ? ExitCode.INTERRUPTED : super.terminated();
    }

    private int execute(HeldLock lock) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(args().subList(1, args().size()))
                .redirectInput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment()
                .putAll(Map.of(
                        "ETCD_LOCK_KEY", lock.key().text(),
                        "ETCD_LOCK_REV", Long.toString(lock.fencingToken())));
        try {
            int code = command.run(builder, console().out());
            if (code != 0) {
                throw new CliException(code, "exit status " + code);
            }
            if (!lock.isHeld()) {
                throw new CliException("the lock was lost while the command ran");
            }
            return ExitCode.OK;
        } catch (IOException e) {
            throw new CliException(String.valueOf(e.getMessage()));
        }
    }

    /** The command that runs while the lock is held. One thread runs it; another may stop it. */
    static final class ChildProcess {
        /** How long a command may take to clean up after SIGTERM. */
        private static final Duration GRACE = Duration.ofSeconds(30);

        /** How long to wait after SIGKILL. The wait is limited because unreaped orphans never appear to exit. */
        private static final Duration AFTER_KILL = Duration.ofSeconds(5);

        private static final int BUFFER = 8 << 10;

        private @Nullable Process process;
        private boolean stopped;

        /**
         * Runs the command and returns its exit code.
         *
         * @throws InterruptedException if the command was stopped, perhaps before it started
         */
        int run(ProcessBuilder builder, PrintStream out) throws IOException, InterruptedException {
            try {
                Process running = start(builder);
                copy(running.getInputStream(), out);
                int exitCode = running.waitFor();
                failIfStopped();
                return exitCode;
            } catch (InterruptedException | IOException e) {
                stop();
                throw e;
            }
        }

        private synchronized Process start(ProcessBuilder builder) throws IOException, InterruptedException {
            failIfStopped();
            Process started = builder.start();
            process = started;
            return started;
        }

        /** Throws if the command was stopped, after waiting for a stop that is in progress. */
        private synchronized void failIfStopped() throws InterruptedException {
            if (stopped) {
                throw new InterruptedException("the command was stopped");
            }
        }

        /** Stops the command and its descendants and waits for them. The command cannot be started afterwards. */
        synchronized void stop() {
            stopped = true;
            Process running = process;
            if (running == null) {
                return;
            }
            List<ProcessHandle> all = Stream.concat(Stream.of(running.toHandle()), running.descendants())
                    .toList();
            all.forEach(ProcessHandle::destroy);
            if (!ended(all, GRACE)) {
                all.forEach(ProcessHandle::destroyForcibly);
                ended(all, AFTER_KILL);
            }
        }

        private static boolean ended(List<ProcessHandle> all, Duration timeout) {
            CompletableFuture<?>[] ends =
                    all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new);
            try {
                CompletableFuture.allOf(ends).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
                return true;
            } catch (TimeoutException e) {
                return false;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            } catch (ExecutionException e) {
                throw new IllegalStateException(e.getCause());
            }
        }

        /**
         * Copies the command's output without delay. When the destination is closed, closes the command's pipe too, so
         * that the command notices.
         */
        private static void copy(InputStream from, PrintStream to) throws IOException {
            byte[] buffer = new byte[BUFFER];
            for (int n = from.read(buffer); n >= 0; n = from.read(buffer)) {
                to.write(buffer, 0, n);
                if (to.checkError()) {
                    from.close();
                    return;
                }
            }
        }
    }
}
