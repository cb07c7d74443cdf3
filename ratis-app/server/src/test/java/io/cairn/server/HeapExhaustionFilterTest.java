package io.cairn.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

class HeapExhaustionFilterTest {
    @Test
    void shouldExitOnlyIfALoggedErrorIsAnExhaustedHeap() {
        AtomicInteger exits = new AtomicInteger();
        LoggerContext context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        context.addTurboFilter(new HeapExhaustionFilter(exits::incrementAndGet));
        Logger log = context.getLogger("library");

        log.warn("failed", new OutOfMemoryError("unable to create native thread"));
        log.warn("failed", new IOException("Java heap space"));
        assertEquals(0, exits.get());

        log.trace("failed", new IOException(new OutOfMemoryError("Java heap space")));
        log.warn("{} failed", "a call", new OutOfMemoryError("Java heap space"));
        assertEquals(2, exits.get());
    }
}
