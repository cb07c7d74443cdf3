package io.cairn.client.internal;

import static io.cairn.client.internal.AppendWire.request;

import io.cairn.api.batch.BatchedRequest;
import io.cairn.api.batch.BatchedResult;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.AppendResponse;
import io.cairn.client.Append;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Sequenced;
import io.cairn.common.NewRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends appends. Each append has the outcome that it would have if the appends to its log were sent individually and in
 * order. Its result has the position of its first record. Thread-safe.
 */
public final class Appends implements Protocol<Append, Sequenced<Long>> {
    /**
     * The bytes counted for each record in addition to its length. This covers the record's framing and bounds the
     * number of tiny records.
     */
    static final int RECORD_OVERHEAD = 64;

    /**
     * The maximum number of requests per batch. A session cannot remember the responses to a larger number of requests.
     */
    private static final int REQUESTS_MAX = 60;

    /** The errors that a single append can cause, and that then fail its whole batch. */
    private static final Set<Kind> PER_APPEND_FAILURES =
            EnumSet.of(Kind.WRONG_POSITION, Kind.CONFLICT, Kind.REJECTED, Kind.INVALID_REQUEST);

    /** Sends requests as one atomic write, and retries when that is safe. */
    public interface Sender {
        CompletableFuture<List<AppendResponse>> send(
                List<AppendRequest> requests, SessionPool.Series series, Deadline deadline);
    }

    /** Sends a request while earlier ones are in flight, as {@link Calls#pipeline} does. Returns null if that is not possible now. */
    public interface PipelinedSender {
        @Nullable
        Supplier<CompletableFuture<AppendResponse>> send(
                AppendRequest request, SessionPool.Series series, Deadline deadline);
    }

    private final Sender sender;
    private final PipelinedSender pipeline;

    public Appends(Sender sender, PipelinedSender pipeline) {
        this.sender = sender;
        this.pipeline = pipeline;
    }

    @Override
    public long bytes(Append append) {
        long bytes = needsOwnRequest(append) ? Pipeline.MESSAGE_BYTES_MAX / REQUESTS_MAX : 0;
        for (NewRecord record : append.records()) {
            bytes += record.value().length()
                    + RECORD_OVERHEAD
                    + (record.headers().isEmpty() && record.tags().isEmpty() ? 0 : labelBytes(record));
        }
        return bytes;
    }

    private static long labelBytes(NewRecord record) {
        long bytes = 0;
        for (Map.Entry<String, String> header : record.headers().entrySet()) {
            bytes += header.getKey().length() + header.getValue().length() + Long.BYTES;
        }
        for (String tag : record.tags()) {
            bytes += tag.length() + RECORD_OVERHEAD;
        }
        return bytes;
    }

    @Override
    public CompletableFuture<List<CompletableFuture<Sequenced<Long>>>> send(
            String log, List<Append> batch, SessionPool.Series series, Deadline deadline) {
        return new Batch(sender, log, batch, series, deadline).send(batch.size());
    }

    @Override
    public boolean isPipelined() {
        return true;
    }

    @Override
    public @Nullable Supplier<CompletableFuture<List<CompletableFuture<Sequenced<Long>>>>> sendPipelined(
            String log, List<Append> appends, SessionPool.Series series, Deadline deadline) {
        Batch batch = new Batch(sender, log, appends, series, deadline);
        List<List<Append>> runs = batch.runs(appends.size());
        Supplier<CompletableFuture<AppendResponse>> sent =
                runs.size() == 1 ? pipeline.send(request(log, appends), series, deadline) : null;
        return sent == null ? null : () -> batch.results(runs, sent.get().thenApply(List::of));
    }

    /** Appends that cannot all share one part get one each, since a shared part may have to be repeated after the later ones. */
    @Override
    public List<BatchedRequest> parts(String log, List<Append> appends) {
        boolean oneRun = true;
        for (int i = 1; i < appends.size() && oneRun; i++) {
            oneRun = continues(appends.get(i), appends.get(i - 1));
        }
        return oneRun
                ? List.of(part(log, appends))
                : appends.stream().map(append -> part(log, List.of(append))).toList();
    }

    private static BatchedRequest part(String log, List<Append> run) {
        return BatchedRequest.newBuilder().setAppend(request(log, run)).build();
    }

    @Override
    public List<Sequenced<Long>> results(List<Append> run, BatchedResult result) {
        return positions(run, result.getAppend());
    }

    private static boolean needsOwnRequest(Append append) {
        return append.lastSequence() != 0
                || !append.idempotencyKey().isEmpty()
                || !append.conditions().isEmpty()
                || append.isDelayed();
    }

    /** Returns whether an append succeeds if and only if the previous one does, so that both can share a request. */
    private static boolean continues(Append append, Append before) {
        return !needsOwnRequest(append)
                && !needsOwnRequest(before)
                && append.position()
                        == (before.position() == 0
                                ? 0
                                : before.position() + before.records().size());
    }

    private static List<Sequenced<Long>> positions(List<Append> run, AppendResponse response) {
        List<Sequenced<Long>> positions = new ArrayList<>(run.size());
        long position = response.getPosition();
        long later = 0;
        for (Append append : run) {
            later += append.records().size();
        }
        for (Append append : run) {
            later -= append.records().size();
            positions.add(new Sequenced<>(
                    position, response.hasSequence() ? response.getSequence() - later : Sequenced.UNKNOWN));
            position += append.records().size();
        }
        return positions;
    }

    private record Batch(
            Sender sender, String log, List<Append> appends, SessionPool.Series series, Deadline deadline) {
        /** Sends up to {@code count} appends from the start of the batch. If one of them fails, retries with fewer. */
        CompletableFuture<List<CompletableFuture<Sequenced<Long>>>> send(int count) {
            List<List<Append>> runs = runs(count);
            // Nothing may overtake the appends that this attempt leaves out.
            series.setPipelining(runs.size() == 1 && count == appends.size());
            return results(
                    runs,
                    sender.send(runs.stream().map(run -> request(log, run)).toList(), series, deadline));
        }

        CompletableFuture<List<CompletableFuture<Sequenced<Long>>>> results(
                List<List<Append>> runs, CompletableFuture<List<AppendResponse>> call) {
            return call.thenApply(responses -> completed(runs, responses))
                    .exceptionallyCompose(failure -> isolate(runs, Calls.cause(failure)));
        }

        /** Splits the first {@code count} appends into runs, each of which can be sent as one request. */
        private List<List<Append>> runs(int count) {
            List<List<Append>> runs = new ArrayList<>();
            int start = 0;
            for (int i = 1; i <= count && runs.size() < REQUESTS_MAX; i++) {
                if (i == count || !continues(appends.get(i), appends.get(i - 1))) {
                    runs.add(appends.subList(start, i));
                    start = i;
                }
            }
            return runs;
        }

        private static List<CompletableFuture<Sequenced<Long>>> completed(
                List<List<Append>> runs, List<AppendResponse> responses) {
            List<CompletableFuture<Sequenced<Long>>> results = new ArrayList<>();
            for (int i = 0; i < runs.size(); i++) {
                positions(runs.get(i), responses.get(i))
                        .forEach(position -> results.add(CompletableFuture.completedFuture(position)));
            }
            return results;
        }

        private CompletableFuture<List<CompletableFuture<Sequenced<Long>>>> isolate(
                List<List<Append>> runs, @Nullable Throwable failure) {
            if (!(failure instanceof CairnException own
                    && own.applied() == Applied.NO
                    && (PER_APPEND_FAILURES.contains(own.kind()) || mayAcceptDuplicate(own) || Errors.isTooNew(own)))) {
                return CompletableFuture.failedFuture(failure);
            }
            int sent = runs.stream().mapToInt(List::size).sum();
            if (runs.size() == 1 && own.kind() == Kind.WRONG_POSITION) {
                return CompletableFuture.completedFuture(
                        Collections.nCopies(countWrongPositions(own.position()), CompletableFuture.failedFuture(own)));
            }
            return sent == 1
                    ? CompletableFuture.completedFuture(List.of(CompletableFuture.failedFuture(own)))
                    : send(
                            runs.size() == 1
                                    ? sent / 2
                                    : runs.subList(0, runs.size() / 2).stream()
                                            .mapToInt(List::size)
                                            .sum());
        }

        /**
         * Returns whether an append of this failed batch might succeed if it were sent alone, because it repeats an
         * earlier append. The cluster returns the original result for a known idempotency key even while its store is
         * full or its state machine is suspended.
         */
        private boolean mayAcceptDuplicate(CairnException failure) {
            return (failure.kind() == Kind.NO_SPACE || failure.kind() == Kind.FAILED_PRECONDITION)
                    && appends.stream()
                            .anyMatch(append -> !append.idempotencyKey().isEmpty());
        }

        /**
         * Returns how many appends at the start of the batch fail with WRONG_POSITION. These are the first append and
         * all directly following appends that have no idempotency key and expect a position other than {@code next}.
         */
        private int countWrongPositions(long next) {
            return 1
                    + (int) appends.stream()
                            .skip(1)
                            .takeWhile(append -> append.idempotencyKey().isEmpty()
                                    && append.position() != 0
                                    && append.position() != next)
                            .count();
        }
    }
}
