package io.cairn.spring;

import io.cairn.client.ConsumerOptions;
import io.cairn.client.Start;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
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
        Map<String, ListenerProperties> byCursor = byCursor(environment);
        ListenerProperties own = byCursor.containsKey(cursor)
                ? byCursor.get(cursor)
                : byCursor.entrySet().stream()
                        .filter(entry -> isKeyOf(entry.getKey(), cursor))
                        .map(Map.Entry::getValue)
                        .findFirst()
                        .orElse(null);
        return Stream.of(
                        bind(environment, "cairn.listener", Bindable.of(ListenerProperties.class))
                                .orElse(null),
                        own)
                .filter(Objects::nonNull)
                .toList();
    }

    /** @throws IllegalStateException unless each key of {@code cairn.listeners} names exactly one of these cursors */
    static void requireKnown(Environment environment, Set<String> cursors) {
        for (String key : byCursor(environment).keySet()) {
            if (!cursors.contains(key)
                    && cursors.stream().filter(cursor -> isKeyOf(key, cursor)).count() != 1) {
                throw new IllegalStateException("cairn.listeners." + key + " does not name one of the listeners "
                        + cursors + "; write a name with special characters as cairn.listeners[NAME]");
            }
        }
    }

    /** Spring drops a slash from a key, and the name of an environment variable also loses its case and dashes. */
    private static boolean isKeyOf(String key, String cursor) {
        return key.replaceAll("[^\\p{Alnum}]", "").equalsIgnoreCase(cursor.replaceAll("[^\\p{Alnum}]", ""));
    }

    private static Map<String, ListenerProperties> byCursor(Environment environment) {
        return bind(environment, "cairn.listeners", Bindable.mapOf(String.class, ListenerProperties.class))
                .orElse(Map.of());
    }

    private static <T> Optional<T> bind(Environment environment, String name, Bindable<T> type) {
        return Optional.ofNullable(Binder.get(environment)
                .bind(name, type, new NoUnboundElementsBindHandler(BindHandler.DEFAULT))
                .orElse(null));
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
