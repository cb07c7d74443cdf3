package io.cairn.log.ratis.repair;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.AwaitForSignal;

/**
 * Wakes the apply thread for every commit. Ratis 3.3.0 forgets a signal that arrives between that thread's check of the
 * commit index and its wait, so the entry's clients wait 100 ms for the next check.
 */
public final class ApplySignal extends AwaitForSignal {
    private final Semaphore signals = new Semaphore(0);

    ApplySignal() {
        super("apply");
    }

    /** Replaces the signal of a division's apply thread. */
    public static void install(Division division) {
        Object updater = RatisInternals.call(RatisInternals.call(division, "getState"), "getStateMachineUpdater");
        RatisInternals.set(updater, "awaitForSignal", new ApplySignal());
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        boolean signalled = signals.tryAcquire(time, unit);
        signals.drainPermits();
        return signalled;
    }

    @Override
    public void signal() {
        signals.release();
    }
}
