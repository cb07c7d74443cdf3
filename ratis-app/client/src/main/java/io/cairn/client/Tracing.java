package io.cairn.client;

import io.cairn.common.Preview;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Connects a tracing library to the headers of records. {@link OpenTelemetryTracing} implements it for OpenTelemetry. An
 * implementation must be thread-safe, and must neither block nor throw.
 */
@Preview
public interface Tracing {
    /** Adds no headers, and starts no spans. */
    Tracing NONE = new Tracing() {
        @Override
        public Map<String, String> current() {
            return Map.of();
        }

        @Override
        public <T> T process(Subscription subscription, List<LogRecord> records, Callable<T> handler) throws Exception {
            return handler.call();
        }
    };

    /**
     * What a consumer or worker reads.
     *
     * @param cursor the name of its cursor or queue
     * @param logs the name of its log, or its prefix
     */
    record Subscription(String cursor, String logs, boolean isPrefix) {}

    /**
     * Returns the W3C trace context of the calling thread as the headers {@code traceparent} and {@code tracestate}, or
     * an empty map. The client adds them to each record that has no trace context.
     */
    Map<String, String> current();

    /**
     * Calls a consumer's handler in a span that continues the traces of its records, and returns its result.
     *
     * @param records at least one
     */
    <T> T process(Subscription subscription, List<LogRecord> records, Callable<T> handler) throws Exception;
}
