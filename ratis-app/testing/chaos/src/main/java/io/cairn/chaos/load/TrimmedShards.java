package io.cairn.chaos.load;

import io.cairn.chaos.load.Workload.Actor;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CursorConsumer;
import io.cairn.client.Log;
import io.cairn.client.Logs;
import io.cairn.client.Start;
import io.cairn.common.Codec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Appends to the logs of a prefix, and trims half of them under a consumer with shards that skips removed records. No
 * record may be copied twice, and every record that remains must be copied.
 */
final class TrimmedShards implements Actor {
    private static final String CURSOR = "skipping-copier";
    private static final Duration PACE = Duration.ofMillis(100);
    private static final int LOGS = 16;

    /** The consumer is paused or resumed, and a log is trimmed, with a chance of one in this many per iteration. */
    private static final int CHANGE_ONE_IN = 5;

    private final LogCaller caller;
    private final String prefix;
    private final Random random;
    private @Nullable CursorConsumer consumer;
    private @Nullable CairnClient client;

    TrimmedShards(LogCaller caller, String prefix, Random random) {
        this.caller = caller;
        this.prefix = prefix;
        this.random = random;
    }

    private static String copiesOf(String prefix) {
        return "copies-of-" + prefix;
    }

    /** Starts an instance, which runs until its client is closed. */
    static CursorConsumer start(CairnClient client, String prefix) {
        return client.logs(prefix)
                .consumeBatches(
                        CURSOR,
                        ShardedConsumer.OPTIONS.skipRemoved(true),
                        records -> ShardedConsumer.copy(records, copiesOf(prefix)));
    }

    @Override
    public Duration act() {
        CursorConsumer running = consumer;
        if (running == null || !caller.client().equals(client)) {
            client = caller.client();
            consumer = start(client, prefix);
        } else if (random.nextInt(CHANGE_ONE_IN) == 0) {
            running.resume();
        } else if (random.nextInt(CHANGE_ONE_IN) == 0) {
            running.pause();
        }
        try {
            write(caller.client());
        } catch (CairnException unavailable) {
            // The check compares the copies with whatever the logs contain.
        }
        return PACE;
    }

    private void write(CairnClient writer) {
        int number = random.nextInt(LOGS);
        Log log = writer.log(prefix + number);
        long position = log.append("record");
        if (number % 2 == 0 && random.nextInt(CHANGE_ONE_IN) < 2) {
            // Fails, and so prevents the trim, in a cluster that is too old to skip records.
            writer.logs(prefix).skipRemoved(CURSOR);
            log.trim(position + 1);
        }
    }

    /** Returns the violations, or empty while the consumer is behind. */
    static Optional<List<String>> check(CairnClient client, String prefix) {
        Logs logs = client.logs(prefix);
        if (logs.cursors().stream()
                .noneMatch(cursor -> cursor.lag() == 0 && cursor.error().isEmpty())) {
            return Optional.empty();
        }
        List<String> copied = client.log(copiesOf(prefix))
                .typed(Codec.STRING)
                .read(Start.OLDEST)
                .toList();
        Set<String> seen = new HashSet<>();
        List<String> violations = new ArrayList<>();
        copied.stream()
                .filter(location -> !seen.add(location))
                .forEach(location -> violations.add("trimmed shards: copied twice: " + location));
        logs.read(Start.OLDEST)
                .map(PrefixConsumer::location)
                .filter(location -> !seen.contains(location))
                .forEach(location -> violations.add("trimmed shards: never copied: " + location));
        return Optional.of(violations);
    }

    @Override
    public void close() {
        caller.close();
    }
}
