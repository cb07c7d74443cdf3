package io.cairn.cli.kv;

import static io.cairn.cli.command.CliCommand.SYNOPSIS;
import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.SupervisedProcess;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.concurrency.HeldLock;
import io.cairn.client.concurrency.Locks;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "lock",
        customSynopsis = SYNOPSIS + "NAME [COMMAND [ARG...]]",
        description = {
            "Acquires a named lock",
            "",
            "Without COMMAND, holds the lock until interrupted. With COMMAND, runs the command while"
                    + " holding the lock, then releases the lock and exits with the command's exit code. If the"
                    + " lock is lost, terminates the command and its descendants, and exits with 1.",
            "",
            "Example:",
            "  cairn lock deploy -- ./deploy.sh --all"
        })
public final class LockCommand extends LockHoldingCommand {
    @Option(names = "--ttl", paramLabel = "SECONDS", description = "TTL of the lock's lease (default: 10)")
    private long ttl = 10;

    /** The lock is still held while the command cleans up. */
    private final SupervisedProcess command = new SupervisedProcess(Duration.ofSeconds(30));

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
        ProcessBuilder builder = new ProcessBuilder(args().subList(1, args().size())).inheritIO();
        builder.environment()
                .putAll(Map.of(
                        "ETCD_LOCK_KEY", lock.key().text(),
                        "ETCD_LOCK_REV", Long.toString(lock.fencingToken())));
        try {
            int code = command.run(builder, _ -> {}, lock.lost())
                    .orElseThrow(() -> new CliException("the lock was lost, so the command was terminated"));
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
}
