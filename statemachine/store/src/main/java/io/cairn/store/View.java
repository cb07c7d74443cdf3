package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.Keys;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.keys.HashResult;
import io.cairn.store.keys.HistoryCursor;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.RevisionTimes;
import io.cairn.store.keys.Txn;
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
import io.cairn.store.users.AuthView;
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
    /** Returns the store's revision, which is 1 before the first change. */
    long revision();

    /** Returns the oldest revision that can be read, or -1 before the first compaction. */
    long compactedRevision();

    /** Returns the ID of the last entry that this view includes. */
    EntryId lastEntry();

    /**
     * Returns the latest time of any entry up to the {@link #lastEntry}, in milliseconds since the epoch, or 0 if no
     * entry had a time.
     */
    long timeMillis();

    /** Returns the running checksum of the entries up to the {@link #lastEntry}. */
    int checksum();

    /**
     * Reads a range. Returns an {@link Outcome.Range}, or {@link Outcome.Rejected} for a compacted or future revision.
     * Needs up to twice the size of the result in heap memory. Use {@link #scan} where a client controls the size of
     * the result.
     */
    Outcome range(Range range);

    /**
     * Like {@link #range}, but streams the key-values instead of holding them, so the outcome has no key-values.
     *
     * @param candidates a consumer that receives key-values in key order, and may throw. The result of the range is the
     *     first {@link Range#resultsMax} candidates by {@link Range#comparator}. When sorting by value, the candidates
     *     include their values even if only keys were requested
     * @param examined called for each key that is stepped over, such as one that a filter excludes. It may throw to
     *     abort.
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
     * @param examined called for each key that a comparison of a range examines. It may throw to abort.
     * @return an {@link Outcome.Txn} without outcomes, or {@link Outcome.Rejected}
     */
    Outcome branch(Txn txn, Runnable examined);

    /**
     * Returns why this view's users and roles deny access, or null if access is allowed or authentication is off. While
     * the state machine is suspended, this method also denies access to the keys and logs that may differ between
     * peers. No other method checks permissions.
     *
     * @param principal the caller, or null if it is not authenticated
     */
    Outcome.@Nullable Reason denial(@Nullable Principal principal, RequiredPermission permission);

    /** Returns the tenant of a caller according to the users and roles in this view. The principal is null if the caller is not authenticated. */
    Tenant tenant(@Nullable Principal principal);

    /** Returns whether a role with one of a few fixed names exists. Reads the disk only once after each change of the roles. */
    boolean roleExists(String role);

    /**
     * Returns an opaque object that identifies this version of the users and roles. A later view returns a different
     * object if the users or roles may have changed. This call is cheap.
     */
    Object usersAndRoles();

    /**
     * Computes etcd's HashKV over the history up to a revision.
     *
     * @param revision the last revision to hash; 0 for the current revision
     */
    HashResult hash(long revision);

    /**
     * Returns a CRC-32C over all data that a client can read, equal on peers at the same entry. Reads the whole store.
     */
    default int stateHash() {
        return hashPart(Bytes.EMPTY, Long.MAX_VALUE, bytes -> {}).hash();
    }

    /**
     * Like {@link #stateHash()}, for the rows from a {@linkplain StatePart position} on, until they have {@code bytesMax}. Does not fill the block cache.
     *
     * @param throttle a callback that receives the size of each row that was read. It may block, or throw to abort.
     */
    StatePart hashPart(Bytes from, long bytesMax, LongConsumer throttle);

    /** Returns the amount of data in the logs and the state machine. Costs one lookup. */
    UserDataUsage usage();

    /** Starts an export of the logs and the state machine's data. The caller must close the export before the view. */
    UserDataExport exportUserData();

    /** Returns a cursor over all retained changes. The caller must close it before the view. */
    HistoryCursor history();

    /** Returns the number of leases that count against the share of this user. Costs one lookup. */
    long leasesOf(String user);

    /** Returns the users and roles, usable until the view is closed. */
    AuthView auth();

    /** Returns the logs, usable until the view is closed. */
    LogView logs();

    /** Returns the creation times of revisions, usable until the view is closed. */
    RevisionTimes times();

    /** Returns the clock stalls, which are the periods in which the cluster time did not advance. */
    default List<ClockStall> clockStalls() {
        return times().clockStalls();
    }

    /** Returns the keys of the state machine, for a query. They must not be used once the view is closed. */
    Keys machineKeys();

    /** Returns the state machine's code, timers and failure messages, usable until the view is closed. */
    MachineRows machine();

    /** Returns which code of the state machine is active, and whether it is suspended. This call is cheap. */
    MachineState machineState();

    Versions versions();

    /**
     * Returns the events between two revisions, up to the limits. The cost is proportional to the result. An event of
     * the compacted revision itself may be missing if a later change has superseded it.
     *
     * @param from the first revision; yields {@link Events.Compacted} if some of its events may already be deleted
     * @param to the last revision, inclusive; capped at {@link #revision}
     */
    Events events(long from, long to, Events.Limits limits);

    /** Visits, in order, the events of a revision that was reported as {@link Events.Large}. */
    void events(long revision, Consumer<Event> visitor);

    /**
     * Returns the key-value as it was just before an event that was read from this view. Returns null if the key did
     * not exist then, or if that version is compacted. Costs two lookups.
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

    /**
     * Returns all voters, learners and invited members, sorted by unsigned ID. A member's name and client URLs are
     * empty until it has published them.
     */
    List<Member> members();

    /** Returns the invitations of members that an operator added, whether or not they have joined. */
    List<Invitation> invitations();

    /** Returns the spares, and the members that they must not replace. */
    SpareTable spareTable();

    /** Returns the active alarms, in the order they were raised. */
    List<Alarm> alarms();

    /** Returns the last report of each backup schedule. */
    List<BackupStatus> backups();

    /** Returns the status of the full corruption checks. */
    CheckStatus checks();

    /**
     * Returns the most recent restores that led to this cluster, newest first. The list is empty if the cluster started
     * without data.
     */
    List<Restore> lineage();

    /** Returns the lease with this ID, or null if there is no such lease. */
    @Nullable
    Lease lease(long id);

    /**
     * Visits the live keys that are attached to a lease, in ascending order. Visits nothing if there is no such lease.
     */
    void leaseKeys(long id, Consumer<Bytes> visitor);

    default List<Bytes> leaseKeys(long id) {
        List<Bytes> keys = new ArrayList<>();
        leaseKeys(id, keys::add);
        return keys;
    }

    /** Visits all leases, by unsigned ID. */
    void leases(Consumer<Lease> visitor);

    default List<Lease> leases() {
        List<Lease> leases = new ArrayList<>();
        leases(leases::add);
        return leases;
    }

    @Override
    void close();
}
