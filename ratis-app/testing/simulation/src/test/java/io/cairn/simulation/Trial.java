package io.cairn.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.RequestOp;
import io.cairn.api.log.CursorState;
import io.cairn.api.log.CursorSummary;
import io.cairn.api.log.StoredRecord;
import io.cairn.client.CairnException;
import io.cairn.client.LogRecord;
import io.cairn.common.NewRecord;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.server.logs.LogWire;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.LogReader;
import io.cairn.store.logs.ReadStart;
import io.cairn.store.model.Bookmark;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Records;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** One cursor or queue on the prefix {@code in/}, whose handlers copy each value to {@code out} unless a test says otherwise. */
final class Trial implements AutoCloseable {
    static final Duration FOREVER = Duration.ofDays(1);

    final SimulatedTime time = new SimulatedTime();
    final Instance.Kind kind;
    final Peer peer;
    final Instance.Options options = new Instance.Options();

    /** The value and the attempt of each call, such as {@code a#1}. */
    final List<String> calls = new ArrayList<>();

    private final Map<String, Instance.Script> scripts = new HashMap<>();
    private final List<Instance> instances = new ArrayList<>();

    Trial(Instance.Kind kind, Path directory) {
        this.kind = kind;
        this.peer = new Peer(time, directory, ClusterVersion.latest(), null);
    }

    boolean isQueue() {
        return kind == Instance.Kind.WORKER;
    }

    /** Returns what a consumer or a worker should do. */
    <T> T either(T consumer, T worker) {
        return isQueue() ? worker : consumer;
    }

    /** Appends each value to {@code in/1}, as a write of its own. */
    void append(String... values) {
        Stream.of(values).forEach(value -> appendTo("in/1", NewRecord.of(value)));
    }

    long appendTo(String log, NewRecord... records) {
        return ((Outcome.Appended) peer.apply(new Append(log, Records.labelled(List.of(records)), 0))).sequence();
    }

    /** Makes the handler follow a script for the calls with this value. */
    void on(String value, Instance.Script script) {
        scripts.put(value, script);
    }

    void fail(String value, Throwable failure) {
        on(
                value,
                (_, _, _) -> Instance.Plan.now(() -> {
                    if (failure instanceof Error error) {
                        throw error;
                    }
                    throw (Exception) failure;
                }));
    }

    void slow(String value, Duration takes, boolean obeysInterrupts) {
        on(value, (_, records, _) -> new Instance.Plan(takes, obeysInterrupts, () -> copy(records)));
    }

    void heal(String value) {
        scripts.remove(value);
    }

    static List<RequestOp> copy(List<LogRecord> records) {
        return records.stream()
                .map(record -> Instance.append("out", record.value().text()))
                .toList();
    }

    Instance start() {
        Instance instance = new Instance(
                kind, options, time, new Link(peer, Peer.APP, () -> Duration.ofMillis(1)), (self, records, call) -> {
                    List<String> values = records.stream()
                            .map(record -> record.value().text())
                            .toList();
                    calls.add(String.join("+", values) + "#" + call.attempt());
                    return values.stream()
                            .filter(scripts::containsKey)
                            .findFirst()
                            .map(value -> scripts.get(value).plan(self, records, call))
                            .orElseGet(() -> Instance.Plan.now(() -> copy(records)));
                });
        instances.add(instance);
        return instance;
    }

    /** Lets time pass. Meanwhile the peer measures the cursors, as it does for its metrics. */
    void run(double seconds) {
        for (long left = Math.round(1000 * seconds); left > 0; left -= 5000) {
            time.advance(Duration.ofMillis(Math.min(left, 5000)));
            peer.cursors();
        }
    }

    List<StoredRecord> records(LogSelector logs) {
        return peer.read(view -> {
            List<StoredRecord> records = new ArrayList<>();
            LogReader reader = view.logs().reader(logs);
            for (Bookmark at = reader.seek(ReadStart.OLDEST, () -> {}); at.after() < reader.end(); ) {
                at = reader.read(at, record -> records.add(LogWire.record(record)));
            }
            return records;
        });
    }

    List<String> values(String log) {
        return records(LogSelector.log(log)).stream()
                .map(record -> record.getValue().toStringUtf8())
                .toList();
    }

    List<String> out() {
        return values("out");
    }

    List<String> deadLetters() {
        return values("dead-letter/c");
    }

    List<String> calls(String value) {
        return calls.stream().filter(call -> call.startsWith(value + "#")).toList();
    }

    CursorId cursor() {
        return LogWire.cursor(options.cursor);
    }

    CursorSummary summary() {
        return peer.cursors().getFirst();
    }

    static void assertProblem(Instance instance, String text) {
        assertTrue(
                instance.engine.problems().toString().contains(text),
                () -> text + " is not in " + instance.engine.problems());
    }

    /** Checks that nothing is left to do or to report, and that an idle instance makes no calls. */
    void assertDone(Instance instance, String... out) {
        assertEquals(Stream.of(out).sorted().toList(), out().stream().sorted().toList());
        assertEquals(List.of(), instance.engine.problems());
        assertEquals(CursorState.CAUGHT_UP, summary().getState());
        run(10);
        int before = instance.link.calls;
        run(10);
        assertEquals(before, instance.link.calls, "calls while idle");
    }

    @Override
    public void close() {
        peer.close();
        for (Instance instance : instances) {
            CompletableFuture<Void> stopped = instance.engine.stopped();
            if (stopped.isCompletedExceptionally() && !(stopped.exceptionNow() instanceof CairnException)) {
                throw new AssertionError(stopped.exceptionNow());
            }
        }
    }
}
