package io.cairn.server.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import io.cairn.statemachine.StateMachine;
import io.cairn.statemachine.Transaction;
import io.cairn.store.model.CallId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SupervisorTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(Supervisor.class);
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final List<String> timers = new ArrayList<>();
    private final Supervisor supervisor = new Supervisor(new Slow(), Set.of(new CallId(9, 2)));

    /** A command is the number of checks that it lasts. */
    private final class Slow implements StateMachine {
        @Override
        public Bytes apply(Bytes command, Transaction transaction) {
            for (int i = 0; i < Integer.parseInt(command.text()); i++) {
                CompletableFuture.runAsync(supervisor::check, task -> new Thread(task).start())
                        .join();
            }
            return command;
        }

        @Override
        public void onTimer(Bytes id, Transaction transaction) {
            timers.add(id.text());
        }
    }

    @BeforeEach
    void listen() {
        logged.start();
        logger.addAppender(logged);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(logged);
    }

    private void apply(CallId id, int checks) {
        supervisor.begins(id);
        supervisor.apply(Bytes.utf8(Integer.toString(checks)), null);
    }

    private void fire(CallId id) {
        supervisor.begins(id);
        supervisor.onTimer(Bytes.utf8(id.toString()), null);
    }

    @Test
    void shouldLogOnceWhereACommandIsStuck() {
        apply(new CallId(7, 1), 1);
        apply(new CallId(7, 2), 1);
        supervisor.check();
        assertEquals(List.of(), logged.list, "busy, but not stuck");

        apply(new CallId(7, 3), 4);

        assertEquals(1, logged.list.size());
        String line = logged.list.get(0).getFormattedMessage();
        assertTrue(line.startsWith("the command '4' in Raft log entry 7") && line.contains("--skip-command=7.3"), line);
        String stack = ThrowableProxyUtil.asString(logged.list.get(0).getThrowableProxy());
        assertTrue(stack.contains("Slow.apply"), stack);
    }

    @Test
    void shouldSkipOnlyTheTimerThatIsNamed() {
        fire(new CallId(9, 1));
        assertThrows(Rejection.class, () -> fire(new CallId(9, 2)));
        fire(new CallId(10, 2));

        assertEquals(List.of("9.1", "10.2"), timers);
    }
}
