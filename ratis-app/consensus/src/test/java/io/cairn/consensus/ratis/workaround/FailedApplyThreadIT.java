package io.cairn.consensus.ratis.workaround;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.ratis.IdleFollower;
import io.cairn.testkit.Await;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import javax.management.MBeanServer;
import javax.management.MBeanServerDelegate;
import javax.management.NotificationListener;
import org.apache.ratis.server.RaftServer.Division;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedApplyThreadIT {
    @Test
    void shouldStopTheThreadOnlyOnceItHasFailed() {
        AtomicInteger polls = new AtomicInteger();
        AtomicInteger stoppedAt = new AtomicInteger();
        Scheduler watch = FailedApplyThread.watch(
                () -> polls.incrementAndGet() > 1, () -> stoppedAt.compareAndSet(0, polls.get()));
        try (watch) {
            Await.until("the thread is stopped", () -> stoppedAt.get() > 0);
        }
        assertEquals(2, stoppedAt.get());
    }

    @Test
    void shouldLeaveAHealthyThreadAlone(@TempDir Path directory) throws Exception {
        try (IdleFollower follower = new IdleFollower(directory)) {
            assertFalse(RatisInternals.get().hasApplyFailed(follower.division()));
        }
    }

    /**
     * A failed apply thread closes its own division. Ratis unregisters an MBean early during the close, which lets the
     * test pause the thread.
     */
    @Test
    void shouldWaitForAFailedThreadThatIsClosingItsDivision(@TempDir Path directory) throws Exception {
        IdleFollower follower = new IdleFollower(directory);
        Division division = follower.division();
        Thread apply = DivisionThreads.applyThreads(division).get(0);
        CountDownLatch paused = new CountDownLatch(1);
        CountDownLatch resume = new CountDownLatch(1);
        NotificationListener pause = (unregistration, handback) -> {
            if (Thread.currentThread() == apply) {
                paused.countDown();
                Await.latch(resume);
            }
        };
        MBeanServer beans = ManagementFactory.getPlatformMBeanServer();
        beans.addNotificationListener(MBeanServerDelegate.DELEGATE_NAME, pause, null, null);
        Thread closer = new Thread(() -> assertDoesNotThrow(follower::close));
        try {
            apply.interrupt();
            Await.latch(paused);
            closer.start();
            Await.holds(
                    "the close waits, and leaves the thread alone",
                    FailedApplyThread.POLL_INTERVAL.multipliedBy(20),
                    () -> closer.isAlive() && RatisInternals.get().hasApplyFailed(division));
        } finally {
            resume.countDown();
            beans.removeNotificationListener(MBeanServerDelegate.DELEGATE_NAME, pause);
        }

        Await.termination(closer);
        assertFalse(apply.isAlive(), "it still holds the lock of the Raft log");
    }
}
