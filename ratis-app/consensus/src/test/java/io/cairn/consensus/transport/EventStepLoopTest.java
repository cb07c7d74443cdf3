package io.cairn.consensus.transport;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.concurrent.StepLoop;
import io.netty.channel.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class EventStepLoopTest {
    private static final long LONG_WAIT = TimeUnit.HOURS.toNanos(1);

    private final EventLoop thread = Sockets.loop("steps");
    private final StepLoop loop = new EventStepLoop(thread);
    private final AtomicInteger steps = new AtomicInteger();

    @AfterEach
    void stop() {
        thread.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    private int stepsSoFar() throws Exception {
        return thread.submit(steps::get).get(1, TimeUnit.MINUTES);
    }

    @Test
    void shouldStepOnceForTheWakeupsOfOneTaskAndNotAfterTheEnd() throws Exception {
        loop.wake();
        loop.start(() -> steps.incrementAndGet() < 3 ? LONG_WAIT : StepLoop.DONE);
        assertEquals(1, stepsSoFar());

        thread.submit(() -> IntStream.range(0, 10).forEach(i -> loop.wake())).get(1, TimeUnit.MINUTES);
        assertEquals(2, stepsSoFar());
        loop.wake();
        assertEquals(3, stepsSoFar());
        loop.wake();
        assertEquals(3, stepsSoFar());
    }

    @Test
    void shouldStepAgainAfterAWakeupDuringAStepAndAfterEachShorterWait() throws Exception {
        CompletableFuture<Void> fourth = new CompletableFuture<>();
        loop.start(() -> {
            if (steps.incrementAndGet() == 1) {
                loop.wake();
                return LONG_WAIT;
            }
            return steps.get() == 4 && fourth.complete(null) ? StepLoop.DONE : TimeUnit.MILLISECONDS.toNanos(1);
        });

        fourth.get(1, TimeUnit.MINUTES);
    }

    @Test
    void shouldIgnoreWakeupsOnceTheEventLoopHasTerminated() throws Exception {
        loop.start(() -> LONG_WAIT);
        stepsSoFar();
        thread.shutdownGracefully(0, 0, TimeUnit.SECONDS).get(1, TimeUnit.MINUTES);

        assertDoesNotThrow(loop::wake);
    }
}
