package io.cairn.client.internal;

import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.AppendResponse;
import io.cairn.common.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Joins a client's appends into batches, with a queue for each log. Thread-safe. */
public final class AppendQueues {
    /**
     * The bytes counted for each record in addition to its length. This covers the record's framing and bounds the
     * number of tiny records.
     */
    static final int RECORD_OVERHEAD = 64;

    /** Sends one batch, and retries it as far as that is safe. */
    public interface Sender {
        CompletableFuture<AppendResponse> send(AppendRequest batch, SessionPool.Series series, Deadline deadline);
    }

    /** See {@link #add}. */
    private record Append(long expected, List<Bytes> records) {}

    private final WriteQueues<Append, Long> queues;

    public AppendQueues(Duration timeout, Supplier<SessionPool.Series> newSeries, Sender sender) {
        this.queues = new WriteQueues<>(timeout, newSeries, new Appends(sender));
    }

    /** @param expected the position that the first record must get; 0 for any position */
    public static AppendRequest request(String log, long expected, List<Bytes> records) {
        AppendRequest.Builder request = AppendRequest.newBuilder().setLog(log).setExpected(expected);
        records.forEach(record -> request.addRecords(Wire.toWire(record)));
        return request.build();
    }

    /**
     * Queues an append, as {@link WriteQueues#add} does. The result is the position of its first record.
     *
     * @param expected the position that the first record must get; 0 for any position
     */
    public CompletableFuture<Long> add(String log, long expected, List<Bytes> records, boolean blocking) {
        if (records.isEmpty()) {
            throw new IllegalArgumentException("an append needs at least one record");
        }
        return queues.add(log, new Append(expected, List.copyOf(records)), blocking);
    }

    private record Appends(Sender sender) implements WriteQueues.Protocol<Append, Long> {
        @Override
        public long bytes(Append append) {
            long bytes = 0;
            for (Bytes record : append.records()) {
                bytes += record.length() + RECORD_OVERHEAD;
            }
            return bytes;
        }

        @Override
        public boolean isConditional(Append append) {
            return append.expected() != 0;
        }

        @Override
        public CompletableFuture<List<CompletableFuture<Long>>> send(
                String log, List<Append> batch, SessionPool.Series series, Deadline deadline) {
            List<Bytes> records = new ArrayList<>();
            batch.forEach(append -> records.addAll(append.records()));
            return sender.send(request(log, batch.get(0).expected(), records), series, deadline)
                    .thenApply(response -> positions(batch, response.getPosition()));
        }

        private static List<CompletableFuture<Long>> positions(List<Append> batch, long first) {
            List<CompletableFuture<Long>> positions = new ArrayList<>(batch.size());
            long position = first;
            for (Append append : batch) {
                positions.add(CompletableFuture.completedFuture(position));
                position += append.records().size();
            }
            return positions;
        }
    }
}
