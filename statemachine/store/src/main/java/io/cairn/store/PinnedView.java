package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.store.auth.Access;
import io.cairn.store.auth.AuthTable;
import io.cairn.store.auth.AuthView;
import io.cairn.store.auth.Owners;
import io.cairn.store.command.Operation.Range;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Versions;
import io.cairn.store.engine.Database;
import io.cairn.store.engine.EventScan;
import io.cairn.store.engine.KeyPrecounter;
import io.cairn.store.engine.LineageRow;
import io.cairn.store.engine.ReadSnapshot;
import io.cairn.store.engine.Rows;
import io.cairn.store.engine.StateHash;
import io.cairn.store.engine.StoreMetadata;
import io.cairn.store.kv.HashResult;
import io.cairn.store.kv.HistoryCursor;
import io.cairn.store.kv.HistoryHash;
import io.cairn.store.kv.KeyHistory;
import io.cairn.store.kv.Query;
import io.cairn.store.kv.RevisionTimes;
import io.cairn.store.kv.TxnPlan;
import io.cairn.store.logs.LogView;
import io.cairn.store.machine.MachineRows;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Event;
import io.cairn.store.model.Events;
import io.cairn.store.model.Invitation;
import io.cairn.store.model.KeyChange;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Lease;
import io.cairn.store.model.Member;
import io.cairn.store.model.PageRequest;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Restore;
import io.cairn.store.model.SpareTable;
import io.cairn.store.offline.UserDataExport;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One reader's reference to a published state. */
public final class PinnedView implements View {
    private final ReadSnapshot pin;
    private final StoreMetadata metadata;
    private final Access access;
    private final MachineState machineState;
    private final Rows rows;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Takes ownership of one reference to the RocksDB snapshot, which the caller has already retained. */
    PinnedView(PublishedState published) {
        this.pin = published.pin();
        this.metadata = published.metadata();
        this.access = published.access();
        this.machineState = published.machine();
        this.rows = pin.rows(metadata);
    }

    @Override
    public long revision() {
        return metadata.revision();
    }

    @Override
    public long compactedRevision() {
        return metadata.compactedRevision();
    }

    @Override
    public EntryId lastEntry() {
        return metadata.lastEntry();
    }

    @Override
    public long timeMillis() {
        return metadata.timeMillis();
    }

    @Override
    public int checksum() {
        return metadata.checksum();
    }

    @Override
    public Outcome range(Range range) {
        return Query.run(rows(), range);
    }

    @Override
    public Outcome scan(Range range, Consumer<KeyValue> candidates, Runnable examined) {
        return Query.scan(rows(), range, candidates, examined);
    }

    @Override
    public Outcome page(PageRequest page) {
        return Query.page(rows(), page);
    }

    @Override
    public boolean countAhead() {
        return KeyPrecounter.step(pin);
    }

    @Override
    public Outcome branch(Txn txn, Runnable examined) {
        TxnPlan plan = TxnPlan.of(rows(), txn, examined);
        Outcome.Reason reason = plan.rejection(rows);
        return reason == null
                ? new Outcome.Txn(revision(), plan.succeeded(), List.of())
                : new Outcome.Rejected(revision(), reason);
    }

    @Override
    public Outcome.@Nullable Reason denial(@Nullable Principal principal, RequiredPermission permission) {
        Outcome.Reason denied = access.denial(rows(), principal, permission);
        boolean fenced =
                permission instanceof RequiredPermission.Execute execute && machineState.fences(execute.operation());
        return denied == null && fenced ? Outcome.Reason.MACHINE_SUSPENDED : denied;
    }

    @Override
    public long leasesOf(String user) {
        return Owners.LEASES.count(rows().meta(), user);
    }

    @Override
    public Object usersAndRoles() {
        return access;
    }

    @Override
    public HashResult hash(long revision) {
        return HistoryHash.of(rows(), revision);
    }

    @Override
    public int stateHash(LongConsumer throttle) {
        return StateHash.of(pin, rows(), throttle);
    }

    @Override
    public UserDataUsage usage() {
        return UserDataUsage.read(rows().userData());
    }

    @Override
    public UserDataExport exportUserData() {
        return new UserDataExport(rows(), metadata);
    }

    @Override
    public HistoryCursor history() {
        return new HistoryCursor(rows());
    }

    @Override
    public AuthView auth() {
        return new AuthTable(rows().meta());
    }

    @Override
    public LogView logs() {
        return new LogView(() -> rows().userData());
    }

    @Override
    public RevisionTimes times() {
        return new RevisionTimes(rows());
    }

    @Override
    public Keys machineKeys() {
        return machine().keys();
    }

    @Override
    public MachineRows machine() {
        return new MachineRows(rows().userData());
    }

    @Override
    public MachineState machineState() {
        return machineState;
    }

    @Override
    public Versions versions() {
        return metadata.versions();
    }

    @Override
    public Events events(long from, long to, Events.Limits limits) {
        return EventScan.read(rows(), from, to, limits);
    }

    @Override
    public void events(long revision, Consumer<Event> visitor) {
        EventScan.visit(rows(), revision, visitor);
    }

    @Override
    public @Nullable KeyValue previous(Event event) {
        return EventScan.previous(rows(), event);
    }

    @Override
    public List<KeyChange> changes(Bytes key, long revision, int limit) {
        return KeyHistory.read(rows(), key, revision, limit);
    }

    @Override
    public Configuration configuration() {
        return metadata.clusterMetadata().configuration();
    }

    @Override
    public List<Member> members() {
        return metadata.clusterMetadata().allMembers();
    }

    @Override
    public List<Invitation> invitations() {
        return metadata.clusterMetadata().invitations();
    }

    @Override
    public SpareTable spareTable() {
        return metadata.spareTable();
    }

    @Override
    public List<Alarm> alarms() {
        return metadata.clusterMetadata().alarms();
    }

    @Override
    public List<BackupStatus> backups() {
        return metadata.clusterMetadata().backups();
    }

    @Override
    public CheckStatus checks() {
        return metadata.clusterMetadata().checks();
    }

    @Override
    public List<Restore> lineage() {
        return LineageRow.read(rows());
    }

    @Override
    public @Nullable Lease lease(long id) {
        return rows().leases().get(id);
    }

    @Override
    public void leaseKeys(long id, Consumer<Bytes> visitor) {
        rows().leases().keys(id, key -> {
            visitor.accept(key);
            return true;
        });
    }

    @Override
    public void leases(Consumer<Lease> visitor) {
        rows().leases().all(visitor);
    }

    /** Returns the raw rows, for use inside the store. */
    public Rows rows() {
        if (closed.get()) {
            throw new IllegalStateException("the view is closed");
        }
        return rows;
    }

    public ReadSnapshot pin() {
        return pin;
    }

    public Database database() {
        return pin.database();
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            pin.release();
        }
    }

    ReadSnapshot snapshot() {
        return pin;
    }
}
