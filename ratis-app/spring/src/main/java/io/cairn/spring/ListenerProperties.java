package io.cairn.spring;

import io.cairn.client.ConsumerOptions;
import io.cairn.client.Start;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.Environment;

/**
 * The properties of all listeners, or of the listener of one cursor.
 *
 * @param enabled Whether to start the listener.
 * @param shards Number of shards into which the logs of a prefix are divided.
 * @param concurrency Number of shards for which one instance calls the method at the same time.
 * @param start Where a new cursor starts.
 * @param batchSize Maximum number of records in a batch.
 * @param maxAttempts Number of attempts before a record becomes a dead letter. There is no limit by default.
 * @param maxBackoff Maximum delay between two attempts.
 * @param deadLetterLog Log that receives the dead letters.
 * @param takeoverTimeout Time after which other instances take over the shards of an instance that has crashed.
 * @param handlerTimeout Time after which a shard whose method has not returned is offered to other instances.
 * @param skipRemoved Whether to continue after records were trimmed or deleted before they were processed.
 */
record ListenerProperties(
        @Nullable Boolean enabled,
        @Nullable Integer shards,
        @Nullable Integer concurrency,
        @Nullable Position start,
        @Nullable Integer batchSize,
        @Nullable Integer maxAttempts,
        @Nullable Duration maxBackoff,
        @Nullable String deadLetterLog,
        @Nullable Duration takeoverTimeout,
        @Nullable Duration handlerTimeout,
        @Nullable Boolean skipRemoved) {
    enum Position {
        OLDEST,
        END
    }

    /** Returns the properties of all listeners, followed by those of this cursor, which take precedence. */
    static List<ListenerProperties> of(Environment environment, String cursor) {
        Binder binder = Binder.get(environment);
        Map<String, ListenerProperties> byCursor = binder.bind(
                        "cairn.listeners", Bindable.mapOf(String.class, ListenerProperties.class))
                .orElse(Map.of());
        return Stream.of(binder.bind("cairn.listener", ListenerProperties.class).orElse(null), byCursor.get(cursor))
                .filter(Objects::nonNull)
                .toList();
    }

    ConsumerOptions applyTo(ConsumerOptions base) {
        ConsumerOptions options = shards == null ? base : base.shards(shards);
        options = concurrency == null ? options : options.concurrency(concurrency);
        options = start == null ? options : options.startNewCursorAt(start == Position.END ? Start.END : Start.OLDEST);
        options = batchSize == null ? options : options.batchSize(batchSize);
        options = maxAttempts == null ? options : options.maxAttempts(maxAttempts);
        options = maxBackoff == null ? options : options.maxBackoff(maxBackoff);
        options = deadLetterLog == null ? options : options.deadLetterLog(deadLetterLog);
        options = handlerTimeout == null ? options : options.handlerTimeout(handlerTimeout);
        options = skipRemoved == null ? options : options.skipRemoved(skipRemoved);
        return takeoverTimeout == null ? options : options.takeoverTimeout(takeoverTimeout);
    }
}
