package io.cairn.server.port;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.cairn.api.etcd.PutRequest;
import io.cairn.common.WarningThrottle;
import io.cairn.server.rpc.Failures;
import io.cairn.server.rpc.TestServer;
import io.grpc.StatusRuntimeException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A client that repeats a mistake cannot fill the log. */
class ClientErrorLoggingIT {
    private static final int CALLS = 5 * WarningThrottle.LINES_PER_WINDOW;

    /** The limit is shared with other tests in this JVM, so some or all lines may be suppressed. */
    @Test
    void shouldLogFewLinesAndNoStackTraceForOversizedMessages() {
        List<LogRecord> records = new CopyOnWriteArrayList<>();
        StreamHandler handler = new StreamHandler() {
            @Override
            public void publish(LogRecord record) {
                records.add(record);
            }
        };
        Logger grpc = Logger.getLogger("io.grpc.netty.NettyServerStream");
        grpc.addHandler(handler);
        PutRequest put = PutRequest.newBuilder()
                .setValue(ByteString.copyFrom(new byte[5 << 20]))
                .build();
        try (TestServer server = new TestServer()) {
            for (int i = 0; i < CALLS; i++) {
                assertThrows(StatusRuntimeException.class, () -> server.kv().put(put));
            }
        } finally {
            grpc.removeHandler(handler);
        }

        assertTrue(records.size() < CALLS, records.size() + " lines");
        records.forEach(record -> assertNull(record.getThrown()));
    }

    @Test
    void shouldLogOnlyTheFirstUnexpectedFailures() {
        ch.qos.logback.classic.Logger log = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(Failures.class);
        Thread test = Thread.currentThread();
        ListAppender<ILoggingEvent> logged = new ListAppender<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (Thread.currentThread() == test) {
                    super.append(event);
                }
            }
        };
        logged.start();
        log.addAppender(logged);
        Failures failures = new Failures(fault -> {});
        for (int i = 0; i < CALLS; i++) {
            assertTrue(
                    failures.toStatus(new IllegalStateException()).getMessage().contains("unexpected"));
        }
        log.detachAppender(logged);

        assertEquals(WarningThrottle.LINES_PER_WINDOW, logged.list.size());
    }
}
