package io.cairn.junit;

import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.DurableFiles;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.ClusterVersion;
import io.cairn.store.command.Command;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Versions;
import io.cairn.store.entry.EntryLimit;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A store in a temporary directory, which applies each command as a separate Raft log entry. */
final class OfflinePeer implements AutoCloseable {
    private static final long ID = 1;
    private static final StoreOptions OPTIONS = new StoreOptions(8 << 20, 8 << 20);

    /**
     * An entry runs up to a thousand timers, so only a timer that keeps rescheduling itself for the current instant
     * needs this many entries.
     */
    private static final int ENTRIES_PER_INSTANT_MAX = 1000;

    private final CloseStack resources = new CloseStack();
    private final TracedMachine machine;
    private final Store store;
    private long index;
    private long nowMillis;

    OfflinePeer(Supplier<? extends StateMachine> machines, Versions.Machine active, Instant now) {
        machine = new TracedMachine(active.name(), machines);
        nowMillis = now.toEpochMilli();
        store = open(resources);
        store.use(machine);
        var members = new Configuration(List.of(new Participant(ID, "", true)), List.of());
        store.applyConfiguration(new EntryId(1, ++index), members);
        apply(new Command.Upgrade(ClusterVersion.latest(), active));
        apply(new Command.PublishEntryLimit(ID, EntryLimit.BYTES_MIN));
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

    Outcome apply(Command command) {
        index++;
        Batch batch = new Batch(ID, 1, 1, index, List.of(command));
        var executed = (BatchResult.Executed)
                store.apply(new EntryId(1, index), nowMillis, List.of(batch)).get(0);
        return executed.outcomes().get(0);
    }

    /** Runs a query, and wraps its result or exception in the same outcome as for a command. */
    Outcome query(Bytes query) {
        try (View view = store.view()) {
            return new Outcome.MachineResult(0, machine.query(query, view.machineKeys()));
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
                return Optional.of(new AssertionError("timers keep scheduling timers that are due at once"));
            }
            nowMillis = Math.max(nowMillis, due);
            apply(new Command.Tick());
        }
        nowMillis = time.toEpochMilli();
        return machine.takeTimerFailure();
    }

    List<TracedMachine.Call> takeCalls() {
        return machine.takeCalls();
    }

    View view() {
        return store.view();
    }

    @Override
    public void close() {
        resources.close();
    }
}
