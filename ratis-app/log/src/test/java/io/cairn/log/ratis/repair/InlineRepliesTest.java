package io.cairn.log.ratis.repair;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.log.MemoryPlan;
import io.cairn.log.ratis.Delivered;
import io.cairn.log.ratis.ForgedHeartbeat;
import io.cairn.log.ratis.RatisServer;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.testkit.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InlineRepliesTest {
    private static final long CLUSTER = 9;

    @Test
    void shouldAnswerTheLeaderWithoutTheThreadPool(@TempDir Path directory) throws Exception {
        int port = Ports.free();
        Participant self = new Participant(1, "127.0.0.1:" + port, true);
        Participant leader = new Participant(2, "127.0.0.1:1", true);
        RatisServer.Options options =
                new RatisServer.Options(directory, 1, "127.0.0.1", port, Duration.ofHours(1), null, MemoryPlan.DEFAULT);
        try (RatisServer server =
                new Delivered().log(options, CLUSTER, new Configuration(List.of(self, leader), List.of()))) {
            server.start(CLUSTER);
            server.takeCalls();
            ((ExecutorService) RatisInternals.call(RatisInternals.call(server, "division"), "getServerExecutor"))
                    .shutdown();
            assertTrue(new ForgedHeartbeat(CLUSTER, 1, leader.id(), self.id(), 0).heardAt(port));
        }
    }

    @Test
    void shouldRunOnlyAFollowersTasksOnTheCallingThread() {
        assertSame(Thread.currentThread(), threadOfTask(true));
        assertNotSame(Thread.currentThread(), threadOfTask(false));
    }

    private static Thread threadOfTask(boolean follows) {
        ExecutorService executor = new InlineReplies(Executors.newSingleThreadExecutor(), () -> follows);
        try {
            return CompletableFuture.supplyAsync(Thread::currentThread, executor)
                    .join();
        } finally {
            executor.shutdown();
        }
    }
}
