package io.cairn.tools.backup;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.CommittedEntry;
import io.cairn.client.CairnException;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import io.cairn.tools.ToolException;
import io.cairn.tools.storage.Archive;
import io.cairn.tools.storage.BackupInventory;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.RestorableRange.Point;
import io.cairn.tools.storage.StoredBackup;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies committed Raft entries to the {@link Archive}. The archiver resumes where the archive ends, so it persists no
 * state of its own. If entries were purged before they were read, the archive has a gap. The archiver then continues
 * with the oldest available entry, and requests a new backup. One thread runs the archiver; any other thread may call
 * the methods of {@link BackupLoop.Archiving}.
 */
final class Archiver implements BackupLoop.Archiving {
    /**
     * How often a file is written. Cairn promises to archive each write within 5 s, so this interval leaves 3 s for a
     * hung peer and for the upload.
     */
    static final Duration FILE_INTERVAL = Duration.ofSeconds(2);

    /**
     * How often the archiver requests new entries. Polling more often than files are written keeps the archiver near
     * the end of the Raft log, well ahead of purging.
     */
    static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /**
     * The size at which a file is written without waiting for {@link #FILE_INTERVAL}. It bounds the memory use of the
     * archiver and of a restore.
     */
    static final int FILE_BYTES = 8 << 20;

    /** How often a persistent failure is logged again. */
    private static final Duration REMINDER_INTERVAL = Duration.ofMinutes(1);

    /**
     * Reads the cluster's Raft log; see {@link io.cairn.client.admin.Backups#readEntries}. May throw
     * {@link CairnException}.
     */
    interface Source {
        CommittedEntries read(long clusterId, long firstIndex, Progress progress) throws IOException;
    }

    /** See {@link io.cairn.client.admin.Backups.ArchiveReport}. */
    record Progress(long index, Optional<Duration> age) {}

    /** An index in the Raft log of a cluster. */
    private record RaftPosition(long clusterId, long index) {}

    private final Source source;
    private final BackupStore store;
    private final Clock clock;
    private final Consumer<String> steps;

    /** The entry after which the Raft log is archived without a gap. */
    private volatile RaftPosition runStart = new RaftPosition(0, 0);

    /** The Raft index of the newest good backup. */
    private volatile RaftPosition backedUp = new RaftPosition(0, 0);

    /** The last entry that was stored in the archive. */
    private volatile RaftPosition archived = new RaftPosition(0, 0);

    /** The entry at which the archive ended when an audit found that it could no longer be restored in full. */
    private volatile RaftPosition lost = new RaftPosition(0, 0);

    /** The content of the next archive file. */
    private CommittedEntries.Builder pending = CommittedEntries.newBuilder();

    private long pendingBytes;

    /** Identifies the peer process whose Raft log is known to contain {@link #lastEntry}. */
    private OptionalLong checkedSource = OptionalLong.empty();

    /** The last entry that was read or found in the archive; null if the next entry does not follow one. */
    private @Nullable CommittedEntry lastEntry;

    private long writtenNanos;

    /** The highest revision that the cluster is known to have reached. */
    private long revision;

    /** Whether another cluster with the same ID has replaced the cluster that is being archived. */
    private volatile boolean replaced;

    /** The time, on the monotonic clock, before which every acknowledged write has been read from the cluster. */
    private OptionalLong readNanos = OptionalLong.empty();

    /** The time, on the monotonic clock, before which every acknowledged write can be restored. */
    private OptionalLong archivedNanos = OptionalLong.empty();

    /** The rate limit for logging a failure, or null unless archiving is failing. */
    private @Nullable LogInterval failureLogInterval;

    /** @param store a store that only this archiver uses */
    Archiver(Source source, BackupStore store, Clock clock, Consumer<String> steps) {
        this.source = source;
        this.store = store;
        this.clock = clock;
        this.steps = steps;
        this.writtenNanos = clock.nanoTime() - FILE_INTERVAL.toNanos();
    }

    @Override
    public void backedUp(long clusterId, long index) {
        backedUp = new RaftPosition(clusterId, index);
    }

    @Override
    public boolean needsBackup() {
        return isAfterBackup(runStart) || isAfterBackup(lost);
    }

    private boolean isAfterBackup(RaftPosition position) {
        RaftPosition backup = backedUp;
        return position.clusterId() == backup.clusterId() && position.index() > backup.index();
    }

    @Override
    public void audit(BackupStore backups) throws IOException {
        RaftPosition end = archived;
        if (end.clusterId() != backedUp.clusterId() || needsBackup()) {
            return;
        }
        Optional<StoredBackup> newest =
                BackupInventory.of(backups, end.clusterId()).newest();
        long backup = newest.map(StoredBackup::index).orElse(0L);
        long restorable = newest.isEmpty()
                ? 0
                : endOfArchive(backups.archive(end.clusterId()), backup).index();
        backedUp(end.clusterId(), backup);
        if (restorable < end.index()) {
            String cause = newest.isEmpty() ? "no backup is left" : "a file that they need is missing or corrupt";
            steps.accept("entries " + (restorable + 1) + " to " + end.index() + " were archived, but " + cause
                    + ": the Raft log has a gap until the next backup, which is due now");
            lost = end;
        }
    }

    private static Point endOfArchive(Archive archive, long backup) throws IOException {
        return archive.after(backup, file -> false).stream()
                .map(Point::after)
                .reduce(new Point(backup, 0, Instant.EPOCH), Point::max);
    }

    @Override
    public void requireSameCluster() throws IOException {
        if (replaced) {
            throw new IOException(
                    "the cluster has restarted without its data, or from an older copy of it: " + store.location()
                            + " has entries that the cluster lacks. Restore it, or give the schedule another target");
        }
    }

    /** Runs until interrupted, retrying failures. */
    void run() throws InterruptedException {
        while (true) {
            long began = clock.nanoTime();
            if (!step()) {
                Duration left = POLL_INTERVAL.minus(since(began));
                clock.sleep(left.isNegative() ? Duration.ZERO : left);
            }
        }
    }

    /** Reads entries once, and writes a file if one is due. Returns whether more entries can be read immediately. */
    boolean step() {
        try {
            boolean more;
            try {
                more = pendingBytes >= FILE_BYTES || read();
            } finally {
                // Store the entries even if this read failed: they matter most when the cluster is gone.
                if (pendingBytes >= FILE_BYTES || since(writtenNanos).compareTo(FILE_INTERVAL) >= 0) {
                    write();
                }
            }
            recovered();
            return more;
        } catch (IOException | CairnException e) {
            failed(e instanceof IOException io ? ToolException.describe(io) : e.getMessage());
            return false;
        }
    }

    private boolean read() throws IOException {
        long began = clock.nanoTime();
        CommittedEntries page = source.read(pending.getClusterId(), nextIndex(), progress());
        if (page.getClusterId() != pending.getClusterId()) {
            write();
            resume(page.getClusterId());
            return true;
        }
        requireSameOrigin(page);
        if (!checkedSource.equals(OptionalLong.of(page.getSource()))) {
            requireSameHistory(page.getSource());
        }
        if (page.getFirstIndex() > nextIndex()) {
            skipTo(page.getFirstIndex());
        }
        for (CommittedEntry entry : page.getEntriesList()) {
            pending.addEntries(entry);
            lastEntry = entry;
            pendingBytes += entry.getSerializedSize();
        }
        if (page.getStateIndex() != nextIndex() - 1) {
            return page.getEntriesCount() > 0;
        }
        pending.setStateIndex(page.getStateIndex())
                .setRevision(page.getRevision())
                .setTimeMs(page.getTimeMs())
                .setChecksum(page.getChecksum())
                .setSequence(page.getSequence())
                .clearStandstills()
                .addAllStandstills(page.getStandstillsList());
        readNanos = OptionalLong.of(began);
        if (pending.getEntriesCount() == 0) {
            caughtUp();
        }
        return false;
    }

    private long nextIndex() {
        return pending.getFirstIndex() + pending.getEntriesCount();
    }

    /** Continues after the newest good backup of this cluster and the files that follow it. */
    private void resume(long clusterId) throws IOException {
        Optional<StoredBackup> newest = BackupInventory.of(store, clusterId).newest();
        long backup = newest.map(StoredBackup::index).orElse(0L);
        Point end = endOfArchive(store.archive(clusterId), backup);
        pending = CommittedEntries.newBuilder()
                .setClusterId(clusterId)
                .setFirstIndex(end.index() + 1)
                .setRevision(end.revision())
                .setTimeMs(end.time().toEpochMilli());
        revision = newest.map(Point::of).orElse(end).max(end).revision();
        lastEntry = store.archive(clusterId).entry(end.index()).orElse(null);
        checkedSource = OptionalLong.empty();
        replaced = false;
        readNanos = OptionalLong.empty();
        archivedNanos = OptionalLong.empty();
        runStart = new RaftPosition(clusterId, backup);
        archived = new RaftPosition(clusterId, end.index());
        steps.accept("archiving the Raft log of cluster " + Long.toHexString(clusterId) + " from entry " + nextIndex());
    }

    /**
     * Fails if the entries come from a different cluster with the same ID. Peers that lost all their data start such a
     * cluster, and its entries must never be appended to the old archive.
     */
    private void requireSameOrigin(CommittedEntries page) throws IOException {
        replaced |= page.getRevision() < revision || page.getStateIndex() < nextIndex() - 1;
        requireSameCluster();
        revision = page.getRevision();
    }

    /**
     * Fails unless the peer has the entry that the archive ends with. A peer whose disk was rolled back writes other
     * entries at the same indexes, possibly in the same term, and may be past the end of the archive by the time it is
     * queried.
     */
    private void requireSameHistory(long peer) throws IOException {
        if (lastEntry != null) {
            CommittedEntries page = source.read(pending.getClusterId(), nextIndex() - 1, progress());
            if (page.getFirstIndex() == nextIndex() - 1 && page.getEntriesCount() > 0) {
                replaced |= !content(page.getEntries(0)).equals(content(lastEntry));
                requireSameCluster();
            }
        }
        checkedSource = OptionalLong.of(peer);
    }

    /** Returns the entry without its skipped flag, which peers keep only for a limited time. */
    private static CommittedEntry content(CommittedEntry entry) {
        return entry.toBuilder().clearSkipped().build();
    }

    private void skipTo(long index) throws IOException {
        write();
        if (nextIndex() > 1) {
            steps.accept("entries " + nextIndex() + " to " + (index - 1) + " were purged before they were archived:"
                    + " the Raft log has a gap until the next backup, which is due now");
        }
        pending.setFirstIndex(index);
        lastEntry = null;
        readNanos = OptionalLong.empty();
        runStart = new RaftPosition(pending.getClusterId(), index - 1);
    }

    private void write() throws IOException {
        if (pending.getEntriesCount() > 0) {
            long began = clock.nanoTime();
            store.archive(pending.getClusterId()).add(pending.build());
            archived = new RaftPosition(pending.getClusterId(), nextIndex() - 1);
            pending.setFirstIndex(nextIndex()).clearEntries();
            pendingBytes = 0;
            writtenNanos = began;
            caughtUp();
        }
    }

    /**
     * Records that everything read so far can be restored, provided that the archive continues a backup without a gap.
     */
    private void caughtUp() {
        RaftPosition backup = backedUp;
        if (readNanos.isPresent()
                && backup.clusterId() == pending.getClusterId()
                && backup.index() > 0
                && !needsBackup()) {
            archivedNanos = readNanos;
        }
    }

    private Progress progress() {
        return new Progress(
                Math.max(0, pending.getFirstIndex() - 1),
                archivedNanos.isPresent() ? Optional.of(since(archivedNanos.getAsLong())) : Optional.empty());
    }

    private void failed(@Nullable String reason) {
        if (failureLogInterval == null) {
            failureLogInterval = new LogInterval(clock, Duration.ZERO, REMINDER_INTERVAL);
        }
        if (failureLogInterval.tryAcquire()) {
            steps.accept("cannot archive the Raft log: " + reason + "; retrying");
        }
    }

    private void recovered() {
        if (failureLogInterval != null) {
            steps.accept("archiving the Raft log again");
            failureLogInterval = null;
        }
    }

    private Duration since(long nanos) {
        return Duration.ofNanos(clock.nanoTime() - nanos);
    }
}
