package io.cairn.consensus.ratis.workaround;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.cairn.consensus.ratis.IdleFollower;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.util.AwaitForSignal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

class ApplySignalIT {
    @Test
    void shouldKeepASignalThatRatisWouldForget() throws InterruptedException {
        assertFalse(remembers(new AwaitForSignal("ratis")), "Ratis no longer needs this repair");
        assertTrue(remembers(new ApplySignal()));
    }

    @Test
    void shouldBeWhatTheApplyThreadOfAPeerWaitsOn(@TempDir Path directory) throws Exception {
        try (IdleFollower follower = new IdleFollower(directory)) {
            ThreadGroup ratis = follower.division().getThreadGroup();

            Await.until(
                    "a thread waits on the signal",
                    () -> Thread.getAllStackTraces().entrySet().stream()
                            .filter(thread -> ratis.equals(thread.getKey().getThreadGroup()))
                            .flatMap(thread -> Stream.of(thread.getValue()))
                            .anyMatch(frame -> frame.getClassName().equals(ApplySignal.class.getName())));
        }
    }

    @Test
    void shouldWarnOnceAndContinueWhenTheJvmDeniesTheWrite() {
        Logger logger = (Logger) LoggerFactory.getLogger(ApplySignal.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        try {
            new ApplySignal().install(signal -> {
                throw new IllegalAccessException("final field");
            });
        } finally {
            logger.detachAppender(lines);
        }

        assertEquals(
                List.of(Level.WARN),
                lines.list.stream().map(ILoggingEvent::getLevel).toList());
        assertTrue(lines.list.get(0).getMessage().endsWith("--enable-final-field-mutation=ALL-UNNAMED"));
    }

    /** Earlier Java versions fail to start with this flag. */
    @ParameterizedTest
    @CsvSource({"25, false", "26, true"})
    void shouldBePermittedByTheScriptsFromJava26On(int java, boolean permitted) throws IOException {
        ProcessBuilder bash = new ProcessBuilder(
                "bash", "-c", "source $CAIRN_HOME/scripts/lib/jvm.sh; peer_jvm_flags; echo ${PEER_FLAGS[*]}");
        bash.environment().putAll(Map.of("CAIRN_HOME", "../..", "JAVA_MAJOR", String.valueOf(java)));

        String flags = new String(bash.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(permitted, flags.contains("--enable-final-field-mutation=ALL-UNNAMED"), flags);
    }

    private static boolean remembers(AwaitForSignal signal) throws InterruptedException {
        signal.signal();
        signal.signal();
        return signal.await(1, TimeUnit.MILLISECONDS) && !signal.await(1, TimeUnit.MILLISECONDS);
    }
}
