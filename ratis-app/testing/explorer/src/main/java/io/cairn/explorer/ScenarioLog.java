package io.cairn.explorer;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logging output of the peers of one scenario. A thread belongs to the scenario and peer that created it, so the
 * few threads that all peers of a JVM share write to the output of the scenario and peer that needed them first.
 * Thread-safe.
 */
final class ScenarioLog {
    static final String EXPLORER = "--";

    /**
     * The maximum length of the output, which is far more than a scenario logs. It limits the output that shared
     * threads continue to write after the scenario has ended.
     */
    private static final int CHARACTERS_MAX = 4 << 20;

    private record Source(ScenarioLog log, String name) {}

    private static final InheritableThreadLocal<Source> SOURCE = new InheritableThreadLocal<>();

    static {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        context.reset();
        UnsynchronizedAppenderBase<ILoggingEvent> appender = new UnsynchronizedAppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                Source source = SOURCE.get();
                if (source != null) {
                    source.log().add(source.name(), event);
                }
            }
        };
        appender.start();
        context.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
        context.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.WARN);
        Stream.of("io.cairn", "org.apache.ratis.server.RaftServer$Division", "org.apache.ratis.server.impl")
                .forEach(name -> context.getLogger(name).setLevel(Level.INFO));
    }

    private final long beganMillis = System.currentTimeMillis();
    private final StringBuilder text = new StringBuilder();

    private ScenarioLog() {}

    /** Starts collecting the logging output of this thread and of the threads that it creates. */
    static ScenarioLog begin() {
        ScenarioLog log = new ScenarioLog();
        SOURCE.set(new Source(log, EXPLORER));
        return log;
    }

    static void logAs(String name) {
        SOURCE.set(new Source(SOURCE.get().log(), name));
    }

    private synchronized void add(String source, ILoggingEvent event) {
        if (text.length() < CHARACTERS_MAX) {
            String logger = event.getLoggerName();
            text.append(event.getTimeStamp() - beganMillis)
                    .append(' ')
                    .append(String.join(
                            " ", source, event.getLevel().toString(), logger.substring(logger.lastIndexOf('.') + 1)))
                    .append(": ")
                    .append(event.getFormattedMessage())
                    .append('\n')
                    .append(ThrowableProxyUtil.asString(event.getThrowableProxy()));
        }
    }

    synchronized String text() {
        return text.toString();
    }
}
