package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import io.cairn.consensus.node.RaftNode;
import io.cairn.server.ApiServer;
import io.cairn.testkit.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** An application may retry after startup has failed with an {@link Error}, such as a missing class. */
@Tag("slow")
class FailedStartIT {
    /** Less than one minute, after which the idle threads of a leaked pool would terminate anyway. */
    private static final Duration THREADS_END = Duration.ofSeconds(20);

    /** Throws from this thread's first logging call inside the given method, which is qualified by its class name. */
    private static final class FailIn extends TurboFilter {
        private final Thread thread = Thread.currentThread();
        private final String method;
        private boolean thrown;

        FailIn(String method) {
            this.method = method;
        }

        @Override
        public FilterReply decide(
                Marker marker, Logger logger, Level level, String format, Object[] args, Throwable cause) {
            if (Thread.currentThread() == thread
                    && !thrown
                    && Stream.of(thread.getStackTrace()).anyMatch(this::isMethod)) {
                thrown = true;
                throw new NoClassDefFoundError("only pretended");
            }
            return FilterReply.NEUTRAL;
        }

        private boolean isMethod(StackTraceElement frame) {
            return method.equals(frame.getClassName() + "." + frame.getMethodName());
        }
    }

    @Test
    void shouldReleasePortsLocksAndThreads(@TempDir Path directory) throws InterruptedException {
        LoggerContext logging = (LoggerContext) LoggerFactory.getILoggerFactory();
        try (LoopbackPorts ports = new LoopbackPorts()) {
            CairnPeer.Builder builder = CairnPeer.builder("n1", directory).setting("election-timeout", "200ms");
            ports.addresses(List.of("n1")).get("n1").forEach(builder::setting);
            // This also initializes the classes. An error in a static initializer would break them permanently.
            startAndClose(builder);

            for (String method : List.of(
                    RaftNode.class.getName() + ".open",
                    ApiServer.class.getName() + ".open",
                    RaftNode.class.getName() + ".start")) {
                Set<Thread> before = nonDaemonThreads();
                FailIn failure = new FailIn(method);
                logging.addTurboFilter(failure);
                try {
                    Throwable thrown = assertThrows(Throwable.class, builder::start, method);
                    assertTrue(thrown.toString().contains("NoClassDefFoundError: only pretended"), thrown::toString);
                } finally {
                    logging.getTurboFilterList().remove(failure);
                }
                Await.until(
                        () -> "the JVM could exit after a failure in " + method + ", but has " + nonDaemonThreads(),
                        THREADS_END,
                        () -> before.containsAll(nonDaemonThreads()));
                startAndClose(builder);
            }
        }
    }

    private static void startAndClose(CairnPeer.Builder builder) throws InterruptedException {
        try (CairnPeer peer = builder.start()) {
            peer.awaitReady(Await.LONG);
        }
    }

    private static Set<Thread> nonDaemonThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !thread.isDaemon())
                .collect(Collectors.toSet());
    }
}
