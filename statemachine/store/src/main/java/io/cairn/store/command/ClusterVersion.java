package io.cairn.store.command;

import java.io.IOException;

/**
 * The version number that determines what the Raft log and the store may contain. A build runs at any version from
 * {@link #OLDEST} to its own {@link #latest}, so a rollback to the previous build is possible until the version is
 * raised through the Raft log.
 */
public final class ClusterVersion {
    /** The version of Cairn 1.0, and of an empty store. Lower numbers belong to builds that were never released. */
    public static final int OLDEST = 6;

    /**
     * The version of Cairn 1.1. It adds spares, named backup schedules and record files. The store keeps failed timers,
     * reports sequence numbers, and remembers the time of removed records. Writes with an idempotency key are
     * identified by their SHA-256. A cursor can be committed during a NOSPACE alarm. Each user gets a share of the
     * cursors, the leases, the sessions and the entry limit.
     */
    public static final int V1_1 = 7;

    /** The version of Cairn 1.2. A session can have several appends in flight. Cursors can have shards, and be held with a lease. */
    public static final int V1_2 = 8;

    /**
     * The version of Cairn 2.0. A cursor can skip removed records in place, remembers its dead letters, and cannot be
     * taken from a running consumer. Retention that begins to wait for cursors also waits for those of readers.
     */
    public static final int V2_0 = 9;

    private ClusterVersion() {}

    /** Rejects data that was written at a version below {@link #OLDEST}. */
    public static void requireReleased(long version) throws IOException {
        if (version < OLDEST) {
            throw new IOException(
                    "the data is from an unreleased build (cluster version " + version
                            + "), and nothing was changed. Restore its backup with Cairn 1.0.0, which converts it, and then upgrade");
        }
    }

    /** Returns the highest version that this build can run at. */
    public static int latest() {
        return V2_0;
    }

    /** Returns the version from which a command may enter the Raft log. */
    public static int requiredBy(Command command) {
        if (command instanceof Command.UserCommand user) {
            return requiredBy(user.command());
        }
        if (command instanceof Command.SessionWrite write) {
            return Math.max(write.id().pipelined() ? V1_2 : OLDEST, requiredBy(write.write()));
        }
        if (command instanceof Operation.ClaimCursor claim && claim.step().isMaintenance()) {
            return V2_0;
        }
        if (command instanceof Command.LeaseGrant grant && grant.forCursors()
                || command instanceof Operation operation && operation.contains(ClusterVersion::isOfLeasedCursor)) {
            return V1_2;
        }
        boolean added = command instanceof ClusterCommand.SpareCommand
                || command instanceof MachineControl.ResolveFailedTimers
                || command instanceof ClusterCommand.RecordBackup backup
                        && !backup.status().name().isEmpty()
                || command instanceof Command.RetainIdempotencyKeys;
        return added ? V1_1 : OLDEST;
    }

    private static boolean isOfLeasedCursor(Operation operation) {
        return operation instanceof Operation.ClaimCursor
                || operation instanceof Operation.MoveCursor move && move.deadLetter()
                || operation instanceof Operation.CursorWrite write
                        && write.cursor().logs().shard().count() > 1;
    }
}
