package io.cairn.junit;

import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.DurableFiles;
import io.cairn.server.machine.StoredDataCheck;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.cluster.PublishEntryLimit;
import io.cairn.store.cluster.Tick;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Command;
import io.cairn.store.command.Envelope;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.machine.ReadBudget;
import io.cairn.store.machine.ResolveFailedTimers;
import io.cairn.store.machine.Upgrade;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Versions;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** A store in a temporary directory, which applies each command as a separate Raft log entry. */
final class OfflinePeer implements AutoCloseable {
    private static final long ID = 1;
    private static final StoreOptions OPTIONS = new StoreOptions(8 << 20, 8 << 20);

    /**
     * The maximum number of entries for running the timers of one instant. An entry runs up to a thousand timers, so
     * only a timer that keeps rescheduling itself for the current instant reaches this limit.
     */
    private static final int ENTRIES_PER_INSTANT_MAX = 1000;

    private final CloseStack resources = new CloseStack();
    private TracedMachine machine;
    private final Store store;
    private final List<TracedMachine.Trace> traces = new ArrayList<>();
    private long index;
    private long nowMillis;

    OfflinePeer(StateMachine instance, Versions.Machine active, Instant now) {
        machine = new TracedMachine(instance, traces::add);
        nowMillis = now.toEpochMilli();
        store = open(resources);
        store.use(machine);
        var members = new Configuration(List.of(new Participant(ID, "", true)), List.of());
        store.applyConfiguration(new EntryId(1, ++index), members);
        apply(new Upgrade(ClusterVersion.latest(), active));
        apply(new PublishEntryLimit(ID, EntryLimit.BYTES_MIN));
    }

    private static Store open(CloseStack resources) {
        try {
            Path directory = Files.createTempDirectory("cairn");
            resources.push(() -> DurableFiles.delete(directory));
            Store store = resources.push(Store.open(directory, OPTIONS));
            store.skipLastFlush();
            return store;
        } catch (IOException e) {
            resources.close();
            throw new UncheckedIOException(e);
        }
    }

    /** @throws IllegalArgumentException if the code cannot read the stored data */
    void requireReadableBy(StateMachine next) {
        StoredDataCheck.require(next, machine.traced(), store);
    }

    /** Replaces the code, and reschedules the failed timers. */
    void deploy(StateMachine instance, Versions.Machine id) {
        machine = new TracedMachine(instance, id.name(), traces::add);
        store.use(machine);
        apply(new Upgrade(ClusterVersion.latest(), id));
        apply(new ResolveFailedTimers(false));
    }

    Outcome apply(Command command) {
        return apply(Envelope.of(command));
    }

    Outcome apply(Envelope sent) {
        index++;
        Batch batch = new Batch(ID, 1, 1, index, List.of(sent));
        var executed = (BatchResult.Executed)
                store.apply(new EntryId(1, index), nowMillis, List.of(batch)).get(0);
        return executed.outcomes().get(0);
    }

    /** Runs a query, and wraps its result or exception in the same outcome as for a command. */
    Outcome query(Bytes query) {
        try (View view = store.view()) {
            return new Outcome.MachineResult(
                    0,
                    machine.tracedQuery(
                            query, new BudgetedKeys(view.machineKeys(), new ReadBudget(store.entryLimit()))));
        } catch (RuntimeException | Error thrown) {
            return new Outcome.Failed(0, thrown);
        }
    }

    /** Runs the timers that are due by the given time, and returns the first failure among them. */
    Optional<AssertionError> advanceTo(Instant time) {
        int entriesAtThisTime = 0;
        for (long due = store.nextDueMillis(); due <= time.toEpochMilli(); due = store.nextDueMillis()) {
            entriesAtThisTime = due > nowMillis ? 1 : entriesAtThisTime + 1;
            if (entriesAtThisTime > ENTRIES_PER_INSTANT_MAX) {
                return Optional.of(new AssertionError("timers keep scheduling timers that are due immediately"));
            }
            nowMillis = Math.max(nowMillis, due);
            apply(new Tick());
        }
        nowMillis = time.toEpochMilli();
        return traces.stream()
                .filter(trace -> trace.call().method().equals(RecordedCall.ON_TIMER) && trace.thrown() != null)
                .findFirst()
                .map(trace -> new AssertionError(
                        "the timer " + RecordedCall.bytes(trace.call().argument()) + " threw " + trace.thrown(),
                        trace.thrown()));
    }

    /** Returns and clears the recorded calls. */
    List<TracedMachine.Trace> takeTraces() {
        List<TracedMachine.Trace> taken = List.copyOf(traces);
        traces.clear();
        return taken;
    }

    View view() {
        return store.view();
    }

    @Override
    public void close() {
        resources.close();
    }

    private record BudgetedKeys(Keys keys, ReadBudget budget) implements Keys {
        @Override
        public @Nullable Bytes get(Bytes key) {
            return budget.charge(key, keys.get(key));
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
            keys.scan(range, (key, value) -> {
                budget.charge(key, value);
                return visitor.test(key, value);
            });
        }
    }
}
