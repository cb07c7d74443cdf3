package io.cairn.embedded;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps Apache Ratis from logging over a hundred lines for each peer of a test. SLF4J cannot set levels, so this class
 * configures two backends directly: Logback and slf4j-simple. It changes only Ratis's logger, and only if the
 * application has not set a level for it.
 */
final class RatisLogging {
    private static final String RATIS = "org.apache.ratis";

    private RatisLogging() {}

    /**
     * Sets the level. Call this before the first peer starts, because slf4j-simple reads a logger's level when it
     * creates the logger.
     */
    static void limitToWarnings() {
        Logger logger = LoggerFactory.getLogger(RATIS);
        try {
            if (logger.isInfoEnabled()) {
                switch (logger.getClass().getName()) {
                    case "ch.qos.logback.classic.Logger" -> inLogback(logger);
                    case "org.slf4j.simple.SimpleLogger", "org.slf4j.impl.SimpleLogger" -> inSimpleLogger();
                    default -> {}
                }
            }
        } catch (ReflectiveOperationException | IOException e) {
            logger.debug("cannot set the level of this logger", e);
        }
    }

    private static void inLogback(Logger logger) throws ReflectiveOperationException {
        Method getLevel = logger.getClass().getMethod("getLevel");
        Class<?> level = getLevel.getReturnType();
        if (getLevel.invoke(logger) == null) {
            logger.getClass()
                    .getMethod("setLevel", level)
                    .invoke(logger, level.getField("WARN").get(null));
        }
    }

    private static void inSimpleLogger() throws IOException {
        String key = "org.slf4j.simpleLogger.log." + RATIS;
        Properties configured = new Properties();
        try (InputStream file = RatisLogging.class.getResourceAsStream("/simplelogger.properties")) {
            if (file != null) {
                configured.load(file);
            }
        }
        if (!configured.containsKey(key)) {
            System.getProperties().putIfAbsent(key, "warn");
        }
    }
}
