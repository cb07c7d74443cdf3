package io.cairn.tools.backup;

import io.cairn.client.CairnException;
import io.cairn.common.GoDuration;
import io.cairn.common.concurrent.Backoff;
import io.cairn.common.concurrent.Clock;
import io.cairn.tools.ToolException;
import io.cairn.tools.storage.Archive;
import io.cairn.tools.storage.BackupInventory;
import io.cairn.tools.storage.BackupName;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.RestorableRange;
import io.cairn.tools.storage.Scrub;
import io.cairn.tools.storage.StoredBackup;
import io.cairn.tools.storage.TakeOver;
import io.cairn.tools.storage.TransientStorageException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Takes a backup whenever one is due, then rechecks older backups and applies the retention rule. Deletes nothing until
 * a newer good backup exists. A backup is good if it was verified, is not stale, and has no known corruption. Not
 * thread-safe.
 */
final class BackupLoop {
    /** The initial backoff, which doubles with each failure. */
    static final Duration RETRY_MIN = Duration.ofSeconds(15);

    static final Duration RETRY_MAX = Duration.ofMinutes(10);

    /**
     * The initial backoff of a single run. Over {@link #ONCE_ATTEMPTS} attempts the backoffs add up to a minute, which
     * outlasts a restart.
     */
    private static final Duration ONCE_RETRY_MIN = Duration.ofSeconds(2);

    static final int ONCE_ATTEMPTS = 6;

    /**
     * How often the loop checks whether a backup is due while it waits. A backup can become due early if the clock
     * jumps, the cluster is restored, or entries are missing from the archive.
     */
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(5);

    /**
     * How often the archive is audited. This is rarer than a poll, because listing six hours of the archive takes a
     * dozen requests.
     */
    static final Duration AUDIT_INTERVAL = Duration.ofMinutes(5);

    /**
     * How long the backup and the archive files before a gap in the archive are kept. This leaves time to notice an
     * operator error that was made before the gap.
     */
    private static final Duration RANGE_KEPT_FOR = Duration.ofDays(1);

    /**
     * The maximum number of outdated backups that are kept because they begin a {@link RestorableRange}. It is bounded
     * because an archiver that cannot keep up leaves many gaps, and a new range begins after each gap.
     */
    static final int KEPT_RANGES_MAX = 24;

    /**
     * A backup counts as due soon when the time until it is due is at most the interval divided by this value. For
     * example, an hourly backup is due soon during the last 6 minutes.
     */
    private static final int SOON = 10;

    /** The cluster that is backed up. Its methods may also throw {@link CairnException} and {@link ToolException}. */
    interface Cluster {
        /** Returns the cluster ID, which a restore changes. */
        long id();

        /** Saves a backup, verifies it, adds it, and returns its name. */
        String backUp(BackupStore target) throws IOException;

        /** See {@link io.cairn.client.admin.Backups#recordSchedule}. */
        void recordSchedule(Optional<Instant> good, Duration every);

        /** Returns the time of the last backup that was recorded under this schedule's name, unless the operator chose that name. */
        Optional<Instant> lastUnderDefaultName();

        /** Records this schedule under a name that includes the host from now on, and returns that name. */
        String takeOwnName();
    }

    /** The component that archives the Raft log in parallel with the backups. Thread-safe. */
    interface Archiving {
        Archiving NONE = new Archiving() {
            @Override
            public void backedUp(long clusterId, long index) {}

            @Override
            public boolean needsBackup() {
                return false;
            }
        };

        /** @param index the Raft index of the newest good backup; 0 if there is none */
        void backedUp(long clusterId, long index);

        /** Returns whether the archive has a gap after the newest good backup. */
        boolean needsBackup();

        /**
         * Checks the list of archive files after the newest backup for gaps. A file that is missing or known to be
         * corrupt counts as a gap.
         */
        default void audit(BackupStore backups) throws IOException {}

        /** Fails if the Raft log shows that an empty cluster with the same ID has replaced the backed-up cluster. */
        default void requireSameCluster() throws IOException {}
    }

    private final BackupSchedule schedule;
    private final BackupStore target;
    private final Cluster cluster;
    private final Archiving archiving;
    private final Clock clock;
    private final Consumer<String> steps;
    private Optional<Long> announced = Optional.empty();
    private boolean prunedAll = true;
    private Set<String> notices = Set.of();
    private Optional<Instant> recorded = Optional.empty();

    /** @param steps receives one message per step */
    BackupLoop(
            BackupSchedule schedule,
            BackupStore target,
            Cluster cluster,
            Archiving archiving,
            Clock clock,
            Consumer<String> steps) {
        this.schedule = schedule;
        this.target = target;
        this.cluster = cluster;
        this.archiving = archiving;
        this.clock = clock;
        this.steps = steps;
    }

    /** Runs until interrupted, retrying failures. */
    void run() throws InterruptedException {
        Backoff backoff = new Backoff(RETRY_MIN, RETRY_MAX);
        while (true) {
            try {
                BackupInventory backups = round(Duration.ZERO);
                backoff.reset();
                awaitNext(backups);
            } catch (IOException | CairnException | ToolException e) {
                backOff(e, backoff.next());
            }
        }
    }

    /**
     * Takes a backup if one is due now or soon. Backups take time, so a cron job with the same interval would otherwise
     * be slightly early on every other run. Retries transient failures a few times.
     *
     * @throws IOException with a one-line message for the operator
     */
    void once() throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                round(schedule.every().dividedBy(SOON));
                if (!prunedAll) {
                    throw new IOException("the backup was saved, but not all outdated backups could be deleted");
                }
                return;
            } catch (TransientStorageException | CairnException e) {
                if (attempt == ONCE_ATTEMPTS || e instanceof CairnException call && !call.isTransient()) {
                    throw e;
                }
                backOff(e, Backoff.delay(ONCE_RETRY_MIN, RETRY_MAX, attempt));
            }
        }
    }

    private void backOff(Exception failure, Duration pause) throws InterruptedException {
        String reason = failure instanceof IOException e ? ToolException.describe(e) : failure.getMessage();
        steps.accept("failed: " + reason + "; retrying in " + GoDuration.format(pause));
        clock.sleep(pause);
    }

    private BackupInventory round(Duration early) throws IOException {
        long clusterId = cluster.id();
        archiving.requireSameCluster();
        announce(clusterId);
        // This is read first, so that the listing has the backup of another schedule that saves to the same location.
        Optional<Instant> reported = cluster.lastUnderDefaultName();
        BackupInventory backups = inventory(clusterId);
        if (reported.isPresent() && isOfAnotherLocation(reported.get(), backups)) {
            steps.accept("another schedule reports backups under the same name, so this one is named "
                    + cluster.takeOwnName());
            announced = Optional.empty();
            recorded = Optional.empty();
            announce(clusterId);
        }
        if (archiving.needsBackup() || schedule.untilNext(backups.good(), now()).compareTo(early) <= 0) {
            String name = cluster.backUp(target);
            backups = inventory(clusterId);
            StoredBackup added = BackupStore.named(backups.own(), name)
                    .filter(StoredBackup::isGood)
                    .orElseThrow(() -> new TransientStorageException(
                            name + " is not listed as a good backup of this cluster", null));
            recordLatest(backups.good());
            scrub(backups, added);
            backups = inventory(clusterId);
            prune(backups);
        }
        recordLatest(backups.good());
        Duration left = schedule.untilNext(backups.good(), now());
        steps.accept("the next backup is due in " + GoDuration.format(left.truncatedTo(ChronoUnit.SECONDS)));
        return backups;
    }

    /**
     * Records the schedule in the cluster. Must precede anything that may fail; otherwise a failed first backup would
     * raise no alert.
     */
    private void announce(long clusterId) {
        if (!announced.equals(Optional.of(clusterId))) {
            cluster.recordSchedule(Optional.empty(), schedule.every());
            announced = Optional.of(clusterId);
        }
    }

    /** An empty location proves nothing, because it may be a new disk. Its first backup makes the other schedule notice. */
    private static boolean isOfAnotherLocation(Instant reported, BackupInventory backups) {
        return !backups.good().isEmpty()
                && backups.own().stream()
                        .flatMap(own -> BackupName.parse(own.name()).stream())
                        .allMatch(own -> own.time().isBefore(reported));
    }

    /** Lists the backups, and logs the notices about them that are new. */
    private BackupInventory inventory(long clusterId) throws IOException {
        BackupInventory backups = BackupInventory.of(target, clusterId);
        Set<String> current = new LinkedHashSet<>(backups.notices());
        new TakeOver(target, backups.all()).missing(clusterId).ifPresent(current::add);
        current.stream().filter(notice -> !notices.contains(notice)).forEach(steps);
        notices = current;
        archiving.backedUp(clusterId, backups.newest().map(StoredBackup::index).orElse(0L));
        return backups;
    }

    /**
     * Rechecks the retained backups. Reads about as many bytes as the new backup has, which bounds the work of a round.
     */
    private void scrub(BackupInventory backups, StoredBackup added) throws IOException {
        List<StoredBackup> kept = new ArrayList<>(backups.own());
        kept.removeAll(outdated(backups));
        Scrub scrub = new Scrub(target, backups.all(), now());
        scrub.trust(added);
        Archive archive = target.archive(backups.clusterId());
        scrub.rotate(
                kept,
                Math.max(Scrub.BYTES_MIN, added.manifest().orElseThrow().bytes()),
                backup -> archive.verify(
                        backup.index(), backups.indexAfter(backup).orElse(0), archiving::needsBackup, steps));
        scrub.record();
    }

    private void prune(BackupInventory backups) throws IOException {
        archiving.requireSameCluster();
        prunedAll = true;
        for (StoredBackup backup : deletable(backups)) {
            prunedAll &= target.delete(backup, steps);
        }
        prunedAll &= target.deleteLeftovers(Set.of(backups.clusterId()), steps);
        long oldest = withArchive(inventory(backups.clusterId())).oldestIndex();
        long files = target.archive(backups.clusterId()).expire(oldest, now(), archiving::needsBackup);
        if (files > 0) {
            steps.accept("deleted " + files + " files of the archive from before the oldest backup");
        }
    }

    /**
     * Returns the backups whose archive is kept. A manual backup is never deleted, so it keeps its archive only while
     * the retention rule covers its hour, day or week. The archive would otherwise grow without bound.
     */
    private BackupInventory withArchive(BackupInventory backups) {
        Set<BackupName> inKeptPeriods = schedule.keep().inKeptPeriods(backups.good());
        return backups.only(backup -> !backup.isManual() || inKeptPeriods.contains(BackupInventory.name(backup)));
    }

    /**
     * Returns the outdated backups that may be deleted. The first backup of a {@link RestorableRange} is needed to
     * restore any point in time before the second backup. The first backup is therefore kept as long as it falls into
     * an hour, day or week for which the retention rule keeps a backup. If all backups of the range are outdated, the
     * first is also kept until it is a day old.
     */
    private List<StoredBackup> deletable(BackupInventory backups) throws IOException {
        List<StoredBackup> outdated = new ArrayList<>(outdated(backups));
        Set<BackupName> inKeptPeriods = schedule.keep().inKeptPeriods(backups.good());
        List<StoredBackup> recent = backups.goodSince(now().minus(RANGE_KEPT_FOR));
        List<StoredBackup> firsts =
                RestorableRange.of(target, withArchive(backups).goodSince(Instant.MIN), corrupt -> {}).stream()
                        .filter(RestorableRange::hasArchive)
                        .filter(range -> inKeptPeriods.contains(
                                        BackupInventory.name(range.backups().get(0)))
                                || recent.contains(range.backups().get(0)) && outdated.containsAll(range.backups()))
                        .map(range -> range.backups().get(0))
                        .filter(outdated::contains)
                        .toList();
        outdated.removeAll(firsts.subList(Math.max(0, firsts.size() - KEPT_RANGES_MAX), firsts.size()));
        return outdated;
    }

    /**
     * Records the time of the latest backup in the cluster: once for each new backup, and once after each start,
     * because the cluster may have been restored.
     */
    private void recordLatest(List<BackupName> good) {
        Optional<Instant> last = schedule.last(good, now()).map(BackupName::time);
        if (last.isPresent() && !last.equals(recorded)) {
            cluster.recordSchedule(last, schedule.every());
            recorded = last;
        }
    }

    /**
     * Waits until the next backup is due. Returns early if the archive has a gap, or if the cluster was restored and
     * therefore has no backup.
     */
    private void awaitNext(BackupInventory backups) throws IOException, InterruptedException {
        List<BackupName> good = backups.good();
        Duration left = schedule.untilNext(good, now());
        long auditedNanos = clock.nanoTime();
        while (!left.isZero() && !isReplaced(backups.clusterId())) {
            clock.sleep(min(left, POLL_INTERVAL));
            if (clock.nanoTime() - auditedNanos >= AUDIT_INTERVAL.toNanos()) {
                archiving.audit(target);
                auditedNanos = clock.nanoTime();
            }
            left = archiving.needsBackup() ? Duration.ZERO : schedule.untilNext(good, now());
        }
    }

    private boolean isReplaced(long clusterId) {
        try {
            return cluster.id() != clusterId;
        } catch (CairnException outage) {
            // The outage is reported when the next backup is due.
            return false;
        }
    }

    private Instant now() {
        return Instant.ofEpochMilli(clock.currentTimeMillis());
    }

    private static Duration min(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    private List<StoredBackup> outdated(BackupInventory backups) {
        Instant now = now();
        return backups.outdated(names -> schedule.outdated(names, now), now);
    }
}
