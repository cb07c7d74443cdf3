package io.cairn.consensus.ratis.workaround;

import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftServer.Division;

/** Ratis 3.3.0 may wait forever for an apply thread that has failed. So while a division closes, such a thread is told to end. */
public final class FailedApplyThread {
    /** Only delays a close that follows a fault. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** Closing takes a second or two unless the disk hangs. After that, only a new start in this JVM would notice the lock. */
    private static final Duration END_TIMEOUT = Duration.ofSeconds(10);

    private FailedApplyThread() {}

    /** Call just before the division is closed, and close the result afterwards. */
    public static Scheduler watch(Division division) {
        RatisInternals ratis = RatisInternals.get();
        return watch(
                () -> ratis.hasApplyFailed(division) && isClosedByAnotherThread(division),
                () -> ratis.stopFailedApply(division));
    }

    /**
     * A thread that fails first closes the division itself. If it were told to end meanwhile, it would wait for its own end. The state is
     * read before the stack, so a close that has begun and is not on that stack belongs to another thread.
     */
    private static boolean isClosedByAnotherThread(Division division) {
        return division.getInfo().getLifeCycleState().isClosingOrClosed()
                && DivisionThreads.applyThreads(division).stream()
                        .flatMap(thread -> Stream.of(thread.getStackTrace()))
                        .noneMatch(frame -> frame.getMethodName().equals("checkStateAndClose"));
    }

    /** Ratis does not wait for a close that the apply thread has begun, during which the Raft log is still locked. Call after the close. */
    public static void awaitEnd(Division division) throws IOException {
        try {
            for (Thread thread : DivisionThreads.applyThreads(division)) {
                thread.join(END_TIMEOUT.toMillis());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while the Raft log was being closed");
        }
    }

    static Scheduler watch(BooleanSupplier failed, Runnable stop) {
        Scheduler timer = new PooledScheduler("raft-close");
        timer.every(POLL_INTERVAL, () -> {
            if (failed.getAsBoolean()) {
                stop.run();
            }
        });
        return timer;
    }
}
