package io.cairn.consensus.ratis.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.ratis.IdleFollower;
import io.cairn.testkit.Await;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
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
}
