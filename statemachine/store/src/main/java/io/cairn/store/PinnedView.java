package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.store.cluster.LineageRow;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.engine.Database;
import io.cairn.store.engine.ReadSnapshot;
import io.cairn.store.engine.Rows;
import io.cairn.store.keys.EventScan;
import io.cairn.store.keys.HashResult;
import io.cairn.store.keys.HistoryCursor;
import io.cairn.store.keys.HistoryHash;
import io.cairn.store.keys.KeyHistory;
import io.cairn.store.keys.KeyPrecounter;
import io.cairn.store.keys.KeyRows;
import io.cairn.store.keys.Query;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.RevisionTimes;
import io.cairn.store.keys.Txn;
import io.cairn.store.keys.TxnPlan;
import io.cairn.store.leases.Leases;
import io.cairn.store.logs.LogView;
import io.cairn.store.logs.ShardIndex;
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
import io.cairn.store.model.Outcome;
import io.cairn.store.model.PageRequest;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Restore;
import io.cairn.store.model.SpareTable;
import io.cairn.store.model.StatePart;
import io.cairn.store.model.Tenant;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.model.Versions;
import io.cairn.store.offline.UserDataExport;
import io.cairn.store.state.StateHash;
import io.cairn.store.state.StoreMetadata;
import io.cairn.store.state.UsageRow;
import io.cairn.store.users.Access;
import io.cairn.store.users.AuthTable;
import io.cairn.store.users.AuthView;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One reader's reference to a published state. */
public final class PinnedView implements View {
    private final PublishedState published;
    private final ReadSnapshot pin;
    private final StoreMetadata metadata;
    private final Access access;
    private final MachineState machineState;
    private final KeyRows keys;
    private final ShardIndex shardIndex;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Takes ownership of one reference to the RocksDB snapshot, which the caller has already retained. */
    PinnedView(PublishedState published) {
        this.published = published;
        this.pin = published.pin();
        this.metadata = published.metadata();
        this.access = published.access();
        this.machineState = published.machine();
        this.keys = published.keys();
        this.shardIndex = published.shardIndex();
    }

    /** Returns a view that ignores users and roles, and takes over this view's reference. */
    PinnedView unrestricted() {
        return new PinnedView(
                new PublishedState(pin, published.caches(), shardIndex, metadata, access.unrestricted(), machineState));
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
        return Query.run(keys(), range);
    }

    @Override
    public Outcome scan(Range range, Consumer<KeyValue> candidates, Runnable examined) {
        return Query.scan(keys(), range, candidates, examined);
    }

    @Override
    public Outcome page(PageRequest page) {
        return Query.page(keys(), page);
    }

    @Override
    public boolean countAhead() {
        return KeyPrecounter.step(pin);
    }

    @Override
    public Outcome branch(Txn txn, Runnable examined) {
        TxnPlan plan = TxnPlan.of(keys(), txn, examined);
        Outcome.Reason reason = plan.rejection(keys);
        return reason == null
                ? new Outcome.Txn(revision(), plan.succeeded(), List.of())
                : new Outcome.Rejected(revision(), reason);
    }

    @Override
    public Outcome.@Nullable Reason denial(@Nullable Principal principal, RequiredPermission permission) {
        Outcome.Reason denied = access.denial(rows(), principal, permission);

        return denied == null && machineState.fences(permission) ? Outcome.Reason.MACHINE_SUSPENDED : denied;
    }

    @Override
    public Tenant tenant(@Nullable Principal principal) {
        return access.tenant(rows(), principal);
    }

    @Override
    public long leasesOf(String user) {
        return Leases.OWNERS.count(rows().meta(), user);
    }

    @Override
    public Object usersAndRoles() {
        return access;
    }

    @Override
    public HashResult hash(long revision) {
        return HistoryHash.of(keys(), revision);
    }

    @Override
    public StatePart hashPart(Bytes from, long bytesMax, LongConsumer throttle) {
        return StateHash.of(pin, keys(), from, bytesMax, throttle);
    }

    @Override
    public UserDataUsage usage() {
        return UsageRow.read(rows().userData());
    }

    @Override
    public UserDataExport exportUserData() {
        return new UserDataExport(rows(), metadata);
    }

    @Override
    public HistoryCursor history() {
        return new HistoryCursor(keys());
    }

    @Override
    public AuthView auth() {
        return new AuthTable(rows().meta());
    }

    @Override
    public LogView logs() {
        return new LogView(() -> rows().userData(), shardIndex);
    }

    @Override
    public RevisionTimes times() {
        return new RevisionTimes(keys());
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
        return EventScan.read(keys(), from, to, limits);
    }

    @Override
    public void events(long revision, Consumer<Event> visitor) {
        EventScan.visit(keys(), revision, visitor);
    }

    @Override
    public @Nullable KeyValue previous(Event event) {
        return EventScan.previous(keys(), event);
    }

    @Override
    public List<KeyChange> changes(Bytes key, long revision, int limit) {
        return KeyHistory.read(keys(), key, revision, limit);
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
        return keys().leases().get(id);
    }

    @Override
    public void leaseKeys(long id, Consumer<Bytes> visitor) {
        keys().leases().keys(id, key -> {
            visitor.accept(key);
            return true;
        });
    }

    @Override
    public void leases(Consumer<Lease> visitor) {
        keys().leases().all(visitor);
    }

    /** Returns the raw rows, for use inside the store. */
    public Rows rows() {
        return keys().stored();
    }

    /** Returns the keys, for use inside the store. */
    public KeyRows keys() {
        if (closed.get()) {
            throw new IllegalStateException("the view is closed");
        }
        return keys;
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

    @Override
    public boolean roleExists(String role) {
        return access.roleExists(rows(), role);
    }
}
