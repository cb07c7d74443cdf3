package io.cairn.chaos.fault;

import io.cairn.store.model.CrashPoint;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** The trigger that makes a newly started peer reach a crash point. */
public enum CrashTrigger {
    /** No trigger is needed: startup or client traffic reaches it. */
    NONE,
    /** Leadership is transferred to another peer. */
    ELECTION,
    /** Leadership is transferred to this peer. */
    LEADING,
    /** A backup is requested from the peer. */
    BACKUP,
    /** The peer bootstraps or joins a cluster, which a fault in a running cluster cannot trigger. */
    BOOTSTRAP,
    /** The peer's Raft log is filled, and the peer takes a snapshot and purges the Raft log. */
    SNAPSHOT,
    /** The peer starts after the others have purged the entries it needs. */
    INSTALL,
    /** The point is in the restore command, not in a peer. */
    RESTORE;

    /** The triggers that make peers take and send snapshots and purge the Raft log. */
    static final Set<CrashTrigger> SNAPSHOTS = EnumSet.of(SNAPSHOT, INSTALL);

    static final Set<CrashTrigger> OTHERS = EnumSet.of(NONE, ELECTION, LEADING, BACKUP);

    static final Set<CrashTrigger> OF_A_RUNNING_CLUSTER = EnumSet.complementOf(EnumSet.of(BOOTSTRAP, RESTORE));

    public static CrashTrigger of(CrashPoint point) {
        return switch (point) {
            case INITIAL_MEMBERS_RECORDED, LOG_FORMED, LOG_STARTED, JOINED -> BOOTSTRAP;
            case TERM_WRITTEN, TERM_DURABLE, VOTE_READY, CONFIGURATION_APPLIED -> ELECTION;
            case CAMPAIGN_READY, ENTRY_MADE, ENTRY_APPENDED, BATCH_TAKEN -> LEADING;
            case IDENTITY_WRITTEN,
                    IDENTITY_RENAMED,
                    BATCH_MADE,
                    ENTRY_DELIVERED,
                    ENTRY_WRITTEN,
                    ENTRY_PUBLISHED,
                    ENTRY_ANSWERED,
                    FLUSH_BEGUN -> NONE;
            case SNAPSHOT_BEGUN,
                    SNAPSHOT_LINKED,
                    SNAPSHOT_SYNCED,
                    SNAPSHOT_LISTED,
                    SNAPSHOT_RENAMED,
                    SNAPSHOT_DURABLE,
                    RETIRE_RENAMED,
                    RETIRE_PRUNED,
                    SNAPSHOT_RELINKED,
                    RETIRED,
                    PURGE_ALLOWED,
                    PURGED -> SNAPSHOT;
            case INSTALL_BEGUN,
                    INSTALL_PART_WRITTEN,
                    INSTALL_VERIFIED,
                    INSTALL_RENAMED,
                    INSTALL_FINISHED,
                    INSTALL_CLONED,
                    INSTALL_OPENED,
                    INSTALL_IN_CHARGE,
                    INSTALL_STORED,
                    INSTALL_LOG_CUT,
                    INSTALL_CONTINUES,
                    INSTALL_PUBLISHED -> INSTALL;
            case BACKUP_PINNED, BACKUP_PART_SENT -> BACKUP;
            case RESTORE_COPIED, RESTORE_VERIFIED, RESTORE_DESCRIBED -> RESTORE;
        };
    }

    static List<CrashPoint> points(Set<CrashTrigger> among) {
        return Arrays.stream(CrashPoint.values())
                .filter(point -> among.contains(of(point)))
                .toList();
    }
}
