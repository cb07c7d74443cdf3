package io.cairn.chaos.load;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.history.LogCall.Append;
import io.cairn.chaos.history.LogCall.Append.Way;
import io.cairn.chaos.history.LogCall.Ending;
import io.cairn.chaos.history.LogCall.Extent;
import io.cairn.chaos.history.LogCall.Read;
import io.cairn.chaos.history.LogCall.Read.Reader;
import io.cairn.chaos.history.LogCall.Stored;
import io.cairn.chaos.history.LogCall.Trim;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.client.Start;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A Java client that records its calls. Unlike {@link RecordingClient}, it retries and fails over. Not thread-safe. */
final class LogCaller implements AutoCloseable {
    /** The value of {@code home} for a client that uses all peers. */
    static final int ANYWHERE = -1;

    /**
     * The request timeout. It is short enough that a write that hangs on one peer is retried on another peer before
     * most faults end.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final ClusterUnderTest cluster;
    private final int home;
    private final Recorder recorder;
    private final int number;
    private List<PeerUnderTest> peers = List.of();
    private @Nullable CairnClient client;

    /** @param home the index of the peer that it is pinned to, from 0, or {@link #ANYWHERE} */
    LogCaller(ClusterUnderTest cluster, int home, Recorder recorder) {
        this.cluster = cluster;
        this.home = home;
        this.recorder = recorder;
        this.number = (int) recorder.nextId();
    }

    /** Returns the client, which is replaced whenever its peers have changed. */
    CairnClient client() {
        List<PeerUnderTest> all = cluster.peers();
        List<PeerUnderTest> now = home == ANYWHERE ? all : List.of(all.get(home % all.size()));
        if (client == null || !now.equals(peers)) {
            close();
            peers = now;
            client = cluster.connect(now, TIMEOUT);
        }
        return client;
    }

    private String peer() {
        return home == ANYWHERE ? Workload.ANY_PEER : peers.get(0).name();
    }

    /** Returns a word that is unique within the run. */
    String unique() {
        return number + "-" + recorder.nextId();
    }

    /**
     * Sends and records an append. The returned future completes once the append is recorded.
     *
     * @param send sends the append, and returns the first record's position, or 0 if a guard failed
     */
    CompletableFuture<Ending> append(
            String log, Way way, List<String> records, long expected, Supplier<CompletableFuture<Long>> send) {
        long calledMillis = System.currentTimeMillis();
        long called = System.nanoTime();
        return send.get().handle((position, failure) -> {
            Ending ending = failure == null
                    ? new Ending(position > 0 ? Applied.YES : Applied.NO, position, "")
                    : failed(failure instanceof CompletionException ? failure.getCause() : failure);
            recorder.record(
                    new Append(log, number, way, records, expected, ending, calledMillis, called, System.nanoTime()));
            return ending;
        });
    }

    private static Ending failed(@Nullable Throwable failure) {
        if (failure instanceof CairnException known) {
            long next = known.kind() == Kind.WRONG_POSITION ? known.position() : 0;
            return new Ending(known.applied(), next, text(known));
        }
        return new Ending(Applied.UNKNOWN, 0, String.valueOf(failure));
    }

    private static String text(CairnException failure) {
        return failure.kind() + ": " + failure.getMessage();
    }

    void trim(String log, long before) {
        change(log, before, 0, handle -> handle.trim(before));
    }

    void retain(String log, long records) {
        change(log, 0, records, handle -> handle.retain(Log.Retention.NONE.records(records)));
    }

    private void change(String log, long before, long retained, Consumer<Log> call) {
        long called = System.nanoTime();
        Applied applied = Applied.YES;
        try {
            call.accept(client().log(log));
        } catch (CairnException e) {
            applied = e.applied();
        }
        recorder.record(new Trim(log, before, retained, applied, called, System.nanoTime()));
    }

    /** Requests and records the log's first and next positions. Returns empty if the call failed. */
    Optional<Extent> info(String log) {
        long called = System.nanoTime();
        try {
            Log.Info info = client().log(log).info();
            return Optional.of(extent(log, info.first(), info.next(), called));
        } catch (CairnException e) {
            return Optional.empty();
        }
    }

    /**
     * Queries the state machine for the next position of its journal, which is the log to which it appends each
     * command. Returns empty if the call failed.
     */
    Optional<Extent> query(String journal) {
        long called = System.nanoTime();
        try {
            long next = Long.parseLong(client().machine().query(journal).text());
            return Optional.of(extent(journal, 0, next, called));
        } catch (CairnException e) {
            return Optional.empty();
        }
    }

    /** Like {@link #query}, but without waiting. The returned future completes once the call is recorded or has failed. */
    CompletableFuture<?> queryAsync(String journal) {
        long called = System.nanoTime();
        return client().machine()
                .async()
                .query(journal)
                .handle((next, failure) ->
                        failure == null ? extent(journal, 0, Long.parseLong(next.text()), called) : failure);
    }

    private Extent extent(String log, long first, long next, long called) {
        Extent extent = new Extent(log, peer(), first, next, called, System.nanoTime());
        recorder.record(extent);
        return extent;
    }

    /** Reads the log from the given position to its end. */
    Read read(String log, Reader reader, long from) {
        return read(
                log,
                reader,
                from,
                System.nanoTime(),
                into -> client().log(log).read(Start.position(from)).forEach(into));
    }

    /** Records what the source delivers, and how it ends. */
    Read read(String log, Reader reader, long from, long called, Consumer<Consumer<LogRecord>> source) {
        List<Stored> records = new ArrayList<>();
        long firstLeft = 0;
        String error = "";
        try {
            source.accept(entry -> records.add(new Stored(
                    entry.position(), entry.time().toEpochMilli(), entry.value().text())));
        } catch (CairnException e) {
            if (e.kind() == Kind.TRIMMED) {
                firstLeft = e.position();
            } else {
                error = text(e);
            }
        }
        Read read = new Read(log, peer(), reader, from, records, firstLeft, error, called, System.nanoTime());
        recorder.record(read);
        return read;
    }

    @Override
    public void close() {
        if (client != null) {
            client.close();
        }
    }
}
