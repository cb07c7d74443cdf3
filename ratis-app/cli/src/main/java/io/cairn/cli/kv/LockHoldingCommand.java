package io.cairn.cli.kv;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.KvJson;
import io.cairn.client.CairnClient;
import io.cairn.client.GetOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.Kv.GetResult;
import io.cairn.client.concurrency.HeldLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Parameters;

/** A command that holds a lock or leads an election until it is interrupted, and then releases it. */
abstract class LockHoldingCommand extends ClientCommand {
    /**
     * How long to wait for the lock's release on termination. If the cluster does not respond in this time, the lock
     * expires with its lease.
     */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(10);

    @Parameters(arity = "0..*", hidden = true)
    private List<String> args = new ArrayList<>();

    private volatile boolean acquired;

    final List<String> args() {
        return args;
    }

    final String name() {
        return args.get(0);
    }

    /**
     * Waits for the lock, then does {@code work}. Releases the lock afterwards, also when the process is terminated.
     */
    final int whileHolding(Acquisition acquisition, Work work) {
        Thread holder = Thread.currentThread();
        CountDownLatch released = new CountDownLatch(1);
        Thread release = new Thread(() -> {
            int exitCode = terminated();
            holder.interrupt();
            await(released);
            Runtime.getRuntime().halt(exitCode);
        });
        Runtime.getRuntime().addShutdownHook(release);
        try (HeldLock lock = acquisition.acquire()) {
            acquired = true;
            return work.run(lock);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return ExitCode.INTERRUPTED;
        } finally {
            released.countDown();
            removeHook(release);
        }
    }

    private static void await(CountDownLatch released) {
        try {
            released.await(RELEASE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Blocks until the lock is lost or presumed lost. */
    static CliException awaitLoss(HeldLock lock) throws InterruptedException {
        try {
            lock.lost().get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
        return new CliException("session expired");
    }

    /**
     * Called by a shutdown hook when the process is terminated, before the lock is released.
     *
     * @return the exit code; a command that never held the lock has not succeeded
     */
    int terminated() {
        return acquired ? ExitCode.OK : ExitCode.INTERRUPTED;
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException inProgress) {
            return;
        }
    }

    /** Prints the key that represents the lock. */
    final void show(CairnClient client, HeldLock lock) {
        show(client.kv().range(KeyRange.key(lock.key()), GetOptions.DEFAULTS));
    }

    final void show(GetResult found) {
        output(() -> KvJson.get(found), () -> text().get(found, false));
        console().deliver();
    }

    /** Waits for the lock. */
    @FunctionalInterface
    interface Acquisition {
        HeldLock acquire() throws InterruptedException;
    }

    /** Runs while the lock is held. */
    @FunctionalInterface
    interface Work {
        int run(HeldLock lock) throws InterruptedException;
    }
}
