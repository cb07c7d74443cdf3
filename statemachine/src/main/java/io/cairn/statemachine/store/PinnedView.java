package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Alarm;
import io.cairn.statemachine.BackupStatus;
import io.cairn.statemachine.CheckStatus;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Event;
import io.cairn.statemachine.Invitation;
import io.cairn.statemachine.KeyValue;
import io.cairn.statemachine.Keys;
import io.cairn.statemachine.Lease;
import io.cairn.statemachine.Member;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.Principal;
import io.cairn.statemachine.Restore;
import io.cairn.statemachine.Versions;
import io.cairn.statemachine.command.Operation.Range;
import io.cairn.statemachine.command.Operation.Txn;
import io.cairn.statemachine.command.Outcome;
import io.cairn.statemachine.command.RequiredPermission;
import io.cairn.statemachine.store.View.Events;
import io.cairn.statemachine.store.View.HashResult;
import io.cairn.statemachine.store.View.KeyChange;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** One reader's reference to a published state. */
final class PinnedView implements View {
    private final SharedSnapshot pin;
    private final StoreMetadata metadata;
    private final Access access;
    private final Rows rows;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Takes over one retained reference of the pin. */
    PinnedView(Published published) {
        this.pin = published.pin();
        this.metadata = published.metadata();
        this.access = published.access();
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
    public Position position() {
        return metadata.position();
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
    public Outcome scan(Range range, Consumer<KeyValue> candidates) {
        return Query.scan(rows(), range, candidates);
    }

    @Override
    public Outcome page(Page page) {
        return Query.page(rows(), page);
    }

    @Override
    public boolean countAhead() {
        return CountAhead.step(pin);
    }

    @Override
    public Outcome branch(Txn txn) {
        TxnPlan plan = TxnPlan.of(rows(), txn);
        Outcome.Reason reason = plan.rejection(rows);
        return reason == null
                ? new Outcome.Txn(revision(), plan.succeeded(), List.of())
                : new Outcome.Rejected(revision(), reason);
    }

    @Override
    public Outcome.@Nullable Reason denial(@Nullable Principal principal, RequiredPermission permission) {
        return access.denial(rows(), principal, permission);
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
    public int stateHash(LongConsumer pace) {
        return StateHash.of(pin, rows(), pace);
    }

    @Override
    public ApplicationUsage usage() {
        return ApplicationUsage.read(rows().application());
    }

    @Override
    public ApplicationExport exportApplication() {
        return new ApplicationExport(rows(), metadata);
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
        return new LogView(() -> rows().application());
    }

    @Override
    public RevisionTimes times() {
        return new RevisionTimes(rows());
    }

    @Override
    public Keys machineKeys() {
        return new OwnKeyReader(rows().application());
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
        return metadata.membership().configuration();
    }

    @Override
    public List<Member> members() {
        return metadata.membership().allMembers();
    }

    @Override
    public List<Invitation> invitations() {
        return metadata.membership().invitations();
    }

    @Override
    public List<Alarm> alarms() {
        return metadata.membership().alarms();
    }

    @Override
    public BackupStatus backups() {
        return metadata.membership().backups();
    }

    @Override
    public CheckStatus checks() {
        return metadata.membership().checks();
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

    /** Raw row access for store internals. */
    Rows rows() {
        if (closed.get()) {
            throw new IllegalStateException("the view is closed");
        }
        return rows;
    }

    SharedSnapshot pin() {
        return pin;
    }

    Database database() {
        return pin.database();
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            pin.release();
        }
    }
}
