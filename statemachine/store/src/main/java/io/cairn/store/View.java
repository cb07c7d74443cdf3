package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.store.auth.AuthView;
import io.cairn.store.auth.Tenant;
import io.cairn.store.command.Operation.Range;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Versions;
import io.cairn.store.kv.HashResult;
import io.cairn.store.kv.HistoryCursor;
import io.cairn.store.kv.RevisionTimes;
import io.cairn.store.logs.LogView;
import io.cairn.store.machine.MachineRows;
import io.cairn.store.machine.MachineState;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.BackupStatus;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.ClockStall;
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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the state after one entry, unaffected by later entries. Keeps its database open until its owner closes
 * the view, which must happen exactly once. Thread-safe.
 */
public interface View extends AutoCloseable {
    /** The store's revision; 1 before the first change. */
    long revision();

    /** The oldest revision that can be read; -1 before the first compaction. */
    long compactedRevision();

    /** The last entry that is in this view. */
    EntryId lastEntry();

    /** The latest time of an entry up to the {@link #lastEntry}, in milliseconds since the epoch; 0 if none had one. */
    long timeMillis();

    /** The running checksum of the entries up to the {@link #lastEntry}. */
    int checksum();

    /**
     * Reads a range. Returns an {@link Outcome.Range}, or {@link Outcome.Rejected} for a compacted or future revision.
     * Holds up to twice the result on the heap; use {@link #scan} where a client controls the size of the result.
     */
    Outcome range(Range range);

    /**
     * Like {@link #range}, but streams the key-values instead of holding them, so the outcome has no key-values.
     *
     * @param candidates a consumer that receives key-values in key order, and may throw. The result of the range is the
     *     first {@link Range#resultsMax} candidates by {@link Range#comparator}. When sorting by value, the candidates
     *     include their values even if only keys were requested
     * @param examined called for each key that is stepped over, such as one that a filter excludes; may throw
     */
    Outcome scan(Range range, Consumer<KeyValue> candidates, Runnable examined);

    /**
     * Returns the first keys of a range, for pagination; reads at most one key beyond them.
     *
     * @return an {@link Outcome.Range} whose count covers only this page, or {@link Outcome.Rejected}
     */
    Outcome page(PageRequest page);

    /**
     * Counts a few thousand keys that have not been counted yet, so that a client's first range request does not have
     * to count them. Does not affect any result.
     *
     * @return false if there is nothing to count for now
     */
    boolean countAhead();

    /**
     * Evaluates a transaction's guards and checks the operations of the branch taken, but runs none of them.
     *
     * @param examined called for each key that a comparison of a range examines; may throw
     * @return an {@link Outcome.Txn} without outcomes, or {@link Outcome.Rejected}
     */
    Outcome branch(Txn txn, Runnable examined);

    /**
     * Returns why this view's users and roles deny access, or null if it is allowed or authentication is off. Also
     * denies access to what a suspended state machine fences off. No other method checks permissions.
     *
     * @param principal null if unauthenticated
     */
    Outcome.@Nullable Reason denial(@Nullable Principal principal, RequiredPermission permission);

    /** Returns the tenant of a caller according to the users and roles in this view. The principal is null if the caller is not authenticated. */
    default Tenant tenant(@Nullable Principal principal) {
        return Tenant.of(principal, permission -> denial(principal, permission) == null);
    }

    /** An identity token for this view's users and roles, replaced whenever they may have changed. Cheap. */
    Object usersAndRoles();

    /**
     * Computes etcd's HashKV over the history up to a revision.
     *
     * @param revision the last revision to hash; 0 for the current revision
     */
    HashResult hash(long revision);

    /** A CRC-32C over all data that a client can read, equal on peers at the same entry. Reads the whole store. */
    default int stateHash() {
        return stateHash(bytes -> {});
    }

    /**
     * Like {@link #stateHash()}. Adds nothing to the block cache.
     *
     * @param throttle a callback that receives the size of each row that was read; may block, or throw to abort
     */
    int stateHash(LongConsumer throttle);

    /** The amount of data in the logs and the state machine. Costs one lookup. */
    UserDataUsage usage();

    /** Starts an export of the logs and the state machine's data. The caller must close the export before the view. */
    UserDataExport exportUserData();

    /** A cursor over all retained changes. The caller must close it before the view. */
    HistoryCursor history();

    /** The number of leases that count against the share of this user. Costs one lookup. */
    long leasesOf(String user);

    /** The users and roles, usable until the view is closed. */
    AuthView auth();

    /** The logs, usable until the view is closed. */
    LogView logs();

    /** The creation times of revisions, usable until the view is closed. */
    RevisionTimes times();

    /** The periods in which the cluster's time stood still. */
    default List<ClockStall> clockStalls() {
        return times().clockStalls();
    }

    /** The keys of the state machine, for a query. They must not be used once the view is closed. */
    Keys machineKeys();

    /** The code, timers and notes of the state machine, usable until the view is closed. */
    MachineRows machine();

    /** Which code of the state machine runs, and whether it does. Cheap. */
    MachineState machineState();

    Versions versions();

    /**
     * Returns the events between two revisions, up to the limits. The cost is proportional to the result. At the
     * compacted revision itself, only events that are still the newest for their key may remain.
     *
     * @param from the first revision; yields {@link Events.Compacted} if some of its events may already be deleted
     * @param to the last revision, inclusive; capped at {@link #revision}
     */
    Events events(long from, long to, Events.Limits limits);

    /** Visits, in order, the events of a revision that was reported as {@link Events.Large}. */
    void events(long revision, Consumer<Event> visitor);

    /**
     * Returns the key-value as it was before the revision of an event of this view; null if the key did not exist or
     * that version is compacted. Costs two lookups.
     */
    @Nullable
    KeyValue previous(Event event);

    /**
     * Returns the changes of a key that remain after compaction, newest first. Costs one lookup per change.
     *
     * @param revision the newest revision to include; the result is empty if this revision is compacted
     */
    List<KeyChange> changes(Bytes key, long revision, int limit);

    Configuration configuration();

    /** All voters, listeners and invited members, by unsigned id. Names and client URLs are empty until published. */
    List<Member> members();

    /** The invitations of members that an operator added, whether or not they have joined. */
    List<Invitation> invitations();

    /** The spares, and the members that they must not replace. */
    SpareTable spareTable();

    /** The active alarms, in the order they were raised. */
    List<Alarm> alarms();

    /** The last report of each backup schedule. */
    List<BackupStatus> backups();

    /** The status of the full checks. */
    CheckStatus checks();

    /** The most recent restores that led to this cluster, newest first; empty if it began without data. */
    List<Restore> lineage();

    /** Returns null if there is no such lease. */
    @Nullable
    Lease lease(long id);

    /** Visits the live keys attached to a lease, ascending; none if there is no such lease. */
    void leaseKeys(long id, Consumer<Bytes> visitor);

    default List<Bytes> leaseKeys(long id) {
        List<Bytes> keys = new ArrayList<>();
        leaseKeys(id, keys::add);
        return keys;
    }

    /** Visits all leases, by unsigned id. */
    void leases(Consumer<Lease> visitor);

    default List<Lease> leases() {
        List<Lease> leases = new ArrayList<>();
        leases(leases::add);
        return leases;
    }

    @Override
    void close();
}
