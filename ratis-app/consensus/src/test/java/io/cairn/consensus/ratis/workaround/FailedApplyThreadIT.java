package io.cairn.consensus.ratis.workaround;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.TimerScheduler;
import io.cairn.consensus.ratis.IdleFollower;
import io.cairn.testkit.Await;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.management.MBeanServer;
import javax.management.MBeanServerDelegate;
import javax.management.NotificationListener;
import org.apache.ratis.server.RaftServer.Division;
import org.apache.ratis.util.Daemon;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedApplyThreadIT {
    @Test
    void shouldStopTheThreadOnlyOnceItHasFailed() {
        AtomicInteger polls = new AtomicInteger();
        AtomicInteger stoppedAt = new AtomicInteger();
        try (Scheduler timer = new TimerScheduler()) {
            FailedApplyThread.watch(
                    () -> polls.incrementAndGet() > 1, () -> stoppedAt.compareAndSet(0, polls.get()), timer);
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

    @Test
    void shouldReportAThreadOfRatisThatDies(@TempDir Path directory) throws Exception {
        try (IdleFollower follower = new IdleFollower(directory)) {
            CompletableFuture<String> reported = new CompletableFuture<>();
            CompletableFuture<?> watched = new CompletableFuture<>();
            Daemon.newBuilder()
                    .setName("doomed")
                    .setThreadGroup(follower.division().getThreadGroup())
                    .setRunnable(() -> {
                        watched.join();
                        throw new IllegalStateException("injected");
                    })
                    .build()
                    .start();

            DivisionThreads.watch(follower.division(), (what, cause) -> reported.complete(what));
            watched.complete(null);

            assertEquals("Ratis' thread doomed", reported.get(60, TimeUnit.SECONDS));
        }
    }
}
