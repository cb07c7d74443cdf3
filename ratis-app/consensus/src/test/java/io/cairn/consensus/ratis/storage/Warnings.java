package io.cairn.consensus.ratis.storage;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.slf4j.LoggerFactory;

/** Counts the warnings and errors that a class logs until this is closed. */
public final class Warnings implements AutoCloseable {
    private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
    private final Logger logger;

    public Warnings(Class<?> source) {
        logger = (Logger) LoggerFactory.getLogger(source);
        logged.start();
        logger.addAppender(logged);
    }

    public long count() {
        return logged.list.stream()
                .filter(event -> event.getLevel().isGreaterOrEqual(Level.WARN))
                .count();
    }

    @Override
    public void close() {
        logger.detachAppender(logged);
    }
}
