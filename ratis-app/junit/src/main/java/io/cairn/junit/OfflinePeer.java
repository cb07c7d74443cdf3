package io.cairn.junit;

import io.cairn.common.Bytes;
import io.cairn.common.CloseStack;
import io.cairn.common.DurableFiles;
import io.cairn.server.machine.QueryKeys;
import io.cairn.server.machine.StoredDataCheck;
import io.cairn.statemachine.StateMachine;
import io.cairn.store.AppliedStep;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.batch.CommittedEntry;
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
import io.cairn.store.model.Principal;
import io.cairn.store.model.Versions;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.users.DisableAuth;
import io.cairn.tools.restore.OfflineStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

    /** Whether the store still has the members, users and versions of the cluster whose backup it is. */
    private boolean isRecorded;

    OfflinePeer(StateMachine instance, Versions.Machine active, Instant now) {
        machine = new TracedMachine(instance, traces::add);
        nowMillis = now.toEpochMilli();
        store = open(resources);
        store.drive((_, _, _) -> machine);
        becomeOnlyMember();
        apply(new Upgrade(ClusterVersion.latest(), active));
        apply(new PublishEntryLimit(ID, EntryLimit.BYTES_MIN));
    }

    /** Takes ownership of the store of a backup. */
    OfflinePeer(StateMachine instance, OfflineStore backup) {
        store = resources.push(backup).store();
        Versions.Machine active = store.status().versions().machine();
        machine = new TracedMachine(instance, active == null ? instance.name() : active.name(), traces::add);
        store.drive((_, _, _) -> machine);
        index = store.lastEntry().index();
        nowMillis = store.status().timeMillis();
        isRecorded = true;
    }

    /** Applies the entry that follows the state of the backup. */
    List<AppliedStep> replay(CommittedEntry entry) {
        if (!isRecorded || entry.id().index() <= index) {
            throw new IllegalStateException(
                    "the recorded entry can be replayed only once, and before any other change");
        }
        List<AppliedStep> steps = new ArrayList<>();
        store.trace(steps::addAll);
        store.apply(List.of(entry), (_, _) -> {});
        store.trace(_ -> {});
        index = entry.id().index();
        nowMillis = store.status().timeMillis();
        return steps;
    }

    /** Makes this peer the only member, and lets every user do everything. */
    private void leaveRecordedCluster() {
        isRecorded = false;
        becomeOnlyMember();
        try (View view = store.view()) {
            if (view.auth().tokenKey() != null) {
                apply(Envelope.of(new DisableAuth()).with(new Principal("root", 0)));
            }
        }
    }

    private void becomeOnlyMember() {
        var members = new Configuration(List.of(new Participant(ID, "", true)), List.of());
        store.applyConfiguration(new EntryId(store.lastEntry().term() + 1, ++index), members);
    }

    Instant time() {
        return Instant.ofEpochMilli(nowMillis);
    }

    /** Returns null if the store has no state machine. */
    Versions.@Nullable Machine active() {
        return store.status().versions().machine();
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

        apply(new Upgrade(ClusterVersion.latest(), id));
        apply(new ResolveFailedTimers(false));
    }

    Outcome apply(Command command) {
        return apply(Envelope.of(command));
    }

    Outcome apply(Envelope sent) {
        if (isRecorded) {
            leaveRecordedCluster();
        }
        index++;
        Batch batch = new Batch(ID, 1, 1, index, List.of(sent));
        var executed = (BatchResult.Executed)
                store.apply(new EntryId(store.lastEntry().term(), index), nowMillis, List.of(batch))
                        .get(0);
        return executed.outcomes().get(0);
    }

    /** Runs a query, and wraps its result or exception in the same outcome as for a command. */
    Outcome query(String user, Bytes query) {
        QueryKeys keys = new QueryKeys(store.view(), new ReadBudget(store.entryLimit()), user);
        try {
            return new Outcome.MachineResult(0, machine.tracedQuery(query, keys));
        } catch (RuntimeException | Error thrown) {
            return new Outcome.Failed(0, thrown);
        } finally {
            keys.revoke();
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
}
