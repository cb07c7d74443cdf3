package io.cairn.store.model;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Points at which a crash leaves an operation incomplete. A test selects one with the system property
 * {@value #PROPERTY}, as {@code NAME} or {@code NAME@N} for the Nth hit, and the process halts there as if killed.
 * Without the property, a point costs only a null check on a constant. Thread-safe.
 */
public enum CrashPoint {
    /** The new identity is on disk under a temporary name. */
    IDENTITY_WRITTEN,
    IDENTITY_RENAMED,
    /** The initial members are fixed on this peer, but there is no Raft log yet. */
    INITIAL_MEMBERS_RECORDED,
    /** The Raft log exists; the identity does not record that yet. */
    LOG_FORMED,
    LOG_STARTED,
    /** The peer has joined a cluster; its identity does not record that yet. */
    JOINED,

    /** The term is in Ratis' file; the directory is not fsynced. */
    TERM_WRITTEN,
    TERM_DURABLE,
    /** This peer has persisted its vote for itself; no vote request was sent. */
    CAMPAIGN_READY,
    /** A vote for another peer is persisted; the response was not sent. */
    VOTE_READY,

    /** Clients are waiting; the batch was not sent. */
    BATCH_MADE,
    /** On the leader, before the entry is appended to the Raft log. */
    ENTRY_MADE,
    /** The entry is in the leader's Raft log; the followers' state is unknown. */
    ENTRY_APPENDED,
    /** Another peer's batch is in the leader's Raft log; no response was sent to that peer. */
    BATCH_TAKEN,

    /** The entry is committed, but not yet in the store. */
    ENTRY_DELIVERED,
    /** The entry is in the store, but not yet visible to readers. */
    ENTRY_WRITTEN,
    /** The entry is visible to readers, but no response was sent to clients. */
    ENTRY_PUBLISHED,
    ENTRY_ANSWERED,
    CONFIGURATION_APPLIED,

    /** The store is writing its memtables to new tables. */
    FLUSH_BEGUN,
    SNAPSHOT_BEGUN,
    /** All snapshot files exist; none is fsynced. */
    SNAPSHOT_LINKED,
    /** All snapshot files are durable; there is no manifest. */
    SNAPSHOT_SYNCED,
    SNAPSHOT_LISTED,
    /** The snapshot has its final name; the directory is not fsynced. */
    SNAPSHOT_RENAMED,
    SNAPSHOT_DURABLE,
    /** Old snapshots are renamed, but not yet deleted. */
    RETIRE_RENAMED,
    /** A retired snapshot has lost its outdated files, and lacks the newer ones. */
    RETIRE_PRUNED,
    /** A snapshot has taken over the spare directory and changed its links; nothing is fsynced. */
    SNAPSHOT_RELINKED,
    RETIRED,

    /** Ratis may now purge the Raft log up to the snapshot, but no purge was requested yet. */
    PURGE_ALLOWED,

    PURGED,

    INSTALL_BEGUN,
    INSTALL_PART_WRITTEN,
    INSTALL_VERIFIED,
    /** The received directory is now a snapshot, but the rename is not durable. */
    INSTALL_RENAMED,
    INSTALL_FINISHED,
    /** The received snapshot is among the peer's own snapshots; nothing else has changed. */
    INSTALL_PUBLISHED,
    /** The store's next generation exists alongside the live one. */
    INSTALL_CLONED,
    INSTALL_OPENED,
    /** The next generation is live on disk; the old one is still live in memory. */
    INSTALL_IN_CHARGE,
    /** The store has the snapshot's state; the Raft log and the configuration are unchanged. */
    INSTALL_STORED,
    /** The Raft log continues from the store's last entry; the configuration is unchanged. */
    INSTALL_LOG_CUT,
    /** The store, the Raft log and the configuration match the snapshot, but Ratis has not reopened its files yet. */
    INSTALL_CONTINUES,

    BACKUP_PINNED,
    BACKUP_PART_SENT,

    /** The restore command has copied the files into each data directory; most of them are not fsynced. */
    RESTORE_COPIED,
    /** The first copy is verified and its state machine is prepared. The other copies are unchanged. */
    RESTORE_VERIFIED,
    /** A directory is complete except for its identity. */
    RESTORE_DESCRIBED;

    /** Selects the point at which this process halts. */
    public static final String PROPERTY = "cairn.crash.at";

    /** The exit code used only for halting at a crash point. */
    public static final int EXIT = 77;

    private static final @Nullable Armed ARMED = Armed.parse(System.getProperty(PROPERTY));

    private record Armed(CrashPoint point, int times, AtomicInteger seen) {
        static @Nullable Armed parse(@Nullable String text) {
            if (text == null || text.isEmpty()) {
                return null;
            }
            int at = text.indexOf('@');
            String name = at < 0 ? text : text.substring(0, at);
            int times = at < 0 ? 1 : Integer.parseInt(text.substring(at + 1));
            return new Armed(CrashPoint.valueOf(name), times, new AtomicInteger());
        }
    }

    /** Marks this point as reached, and halts the process if it is the selected one. */
    public void reached() {
        if (ARMED != null && ARMED.point() == this && ARMED.seen().incrementAndGet() == ARMED.times()) {
            System.err.println("cairn: ended at " + this + ", as " + PROPERTY + " says");
            Runtime.getRuntime().halt(EXIT);
        }
    }
}
