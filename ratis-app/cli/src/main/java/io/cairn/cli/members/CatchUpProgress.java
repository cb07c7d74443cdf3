package io.cairn.cli.members;

import io.cairn.cli.command.Peers;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Console;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.Members.MemberProgress;
import io.cairn.client.admin.Members.Replication;
import io.cairn.common.GoDuration;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Prints the progress of a new member's catch-up on standard error. The cluster does the work, so the command can be
 * interrupted and run again.
 */
final class CatchUpProgress {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final double PERCENT = 100;

    private final CairnClient client;
    private final Console console;
    private final Duration timeout;
    private final LogInterval printInterval = LogInterval.immediate(Clock.SYSTEM);
    private String printed = "";
    private long lastCommit;
    private long lastPoll = System.nanoTime();

    CatchUpProgress(CairnClient client, Console console, Duration timeout) {
        this.client = client;
        this.console = console;
        this.timeout = timeout;
    }

    /**
     * Waits until the member has caught up.
     *
     * @param done whether the member has caught up; checked once per second, and retried after transient failures such
     *     as a missing leader
     */
    void await(long id, String name, BooleanSupplier done) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!isDone(done)) {
            if (System.nanoTime() - deadline > 0) {
                throw new CliException(name + " did not catch up within " + GoDuration.format(timeout)
                        + "; it keeps catching up. To finish a member replace, rerun it");
            }
            poll(id, name);
            pause();
        }
        console.error(name + " has caught up");
        console.flush();
    }

    private static boolean isDone(BooleanSupplier done) {
        try {
            return done.getAsBoolean();
        } catch (CairnException e) {
            if (e.isTransient()) {
                return false;
            }
            throw e;
        }
    }

    private void poll(long id, String name) {
        String state;
        String line;
        try {
            Replication replication =
                    client.members().replication(Peers.leading(client).endpoint());
            Optional<MemberProgress> progress =
                    replication.members().stream().filter(s -> s.id() == id).findFirst();
            state = progress.isPresent() ? "joined" : "announced";
            line = progress.map(s -> progress(name, s, replication.commit()))
                    .orElse("waiting for the peer of " + name + " to be started");
        } catch (CairnException | CliException e) {
            state = "unknown";
            line = "cannot query the leader: " + e.getMessage();
        }
        print(state, line);
    }

    private String progress(String name, MemberProgress progress, long commit) {
        long now = System.nanoTime();
        double perSecond = (progress.commit() - lastCommit) / ((now - lastPoll) / (double) TimeUnit.SECONDS.toNanos(1));
        long missing = Math.max(0, commit - progress.commit());
        String eta = lastCommit > 0 && perSecond >= 1
                ? String.format(
                        ", %.0f entries/s, %s left",
                        perSecond, GoDuration.format(Duration.ofSeconds((long) Math.ceil(missing / perSecond))))
                : "";
        lastCommit = progress.commit();
        lastPoll = now;
        double share = commit == 0 ? 0 : PERCENT * progress.commit() / commit;
        return String.format("%s has %d of %d entries (%.0f %%)%s", name, progress.commit(), commit, share, eta);
    }

    /** Prints a line immediately if the state has changed, and otherwise at most once per {@link LogInterval#DEFAULT}. */
    private void print(String state, String line) {
        if (printInterval.tryAcquire() || !state.equals(printed)) {
            console.error(line);
            console.flush();
            printed = state;
        }
    }

    private static void pause() {
        try {
            TimeUnit.NANOSECONDS.sleep(POLL_INTERVAL.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CliException("interrupted");
        }
    }
}
