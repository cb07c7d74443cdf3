package io.cairn.consensus.ratis.repair;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReplyExecutorTest {
    private final ReplyExecutor executor = new ReplyExecutor(Executors.newSingleThreadExecutor());

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    private CompletableFuture<Thread> runner() {
        return CompletableFuture.supplyAsync(Thread::currentThread, executor);
    }

    /** Ratis also transfers leadership on this executor, which blocks. */
    @Test
    void shouldRunOnlyRepliesOnTheCallingThread() throws IOException {
        assertSame(
                Thread.currentThread(), ReplyExecutor.replyAtOnce(this::runner).join());
        assertNotSame(Thread.currentThread(), runner().join());
    }
}
