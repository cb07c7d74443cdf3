package io.cairn.chaos.load;

import io.cairn.chaos.history.LogCall.Append.Way;
import io.cairn.chaos.history.LogCall.Ending;
import io.cairn.chaos.load.Workload.Actor;
import io.cairn.client.Log;
import io.cairn.common.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Appends to one log, cycling through the different ways to append. */
final class LogAppender implements Actor {
    private static final Duration PACE = Duration.ofMillis(60);
    private static final List<Way> WAYS = List.of(Way.SINGLE, Way.QUEUED, Way.BATCH, Way.AT_POSITION);
    private static final int RECORDS_MAX = 8;

    /** The padding that makes an append large enough for a blob file, so that faults also affect those files. */
    private static final String PADDING = ".".repeat(1024);

    private final LogCaller caller;
    private final String name;
    private final Random random;
    private int turn;

    LogAppender(LogCaller caller, String log, Random random) {
        this.caller = caller;
        this.name = log;
        this.random = random;
    }

    @Override
    public Duration act() {
        Log.Async log = caller.client().log(name).async();
        Way way = WAYS.get(turn++ % WAYS.size());
        switch (way) {
            case QUEUED ->
                some().stream().map(record -> one(log, way, record)).toList().forEach(CompletableFuture::join);
            case BATCH -> {
                List<String> records = Stream.concat(Stream.of(caller.unique() + PADDING), some().stream())
                        .toList();
                caller.append(name, way, records, 0, () -> log.append(bytes(records)))
                        .join();
            }
            case AT_POSITION -> {
                // An append at position 1 fails unless the log is empty, and its error reports the next position. An
                // append at that position succeeds unless another writer appends first.
                long next = at(log, 1).position();
                if (next > 0) {
                    at(log, next);
                }
            }
            default -> one(log, way, caller.unique()).join();
        }
        return PACE;
    }

    private CompletableFuture<Ending> one(Log.Async log, Way way, String record) {
        return caller.append(name, way, List.of(record), 0, () -> log.append(Bytes.utf8(record)));
    }

    private Ending at(Log.Async log, long position) {
        List<String> records = some();
        return caller.append(name, Way.AT_POSITION, records, position, () -> log.appendAt(position, bytes(records)))
                .join();
    }

    private List<String> some() {
        return Stream.generate(caller::unique)
                .limit(random.nextInt(2, RECORDS_MAX + 1))
                .toList();
    }

    private static List<Bytes> bytes(List<String> records) {
        return records.stream().map(Bytes::utf8).toList();
    }

    @Override
    public void close() {
        caller.close();
    }
}
