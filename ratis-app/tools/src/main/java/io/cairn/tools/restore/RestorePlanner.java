package io.cairn.tools.restore;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.TimeStandstill;
import io.cairn.api.archive.ArchiveFile;
import io.cairn.store.model.ClockStall;
import io.cairn.tools.PointInTime;
import io.cairn.tools.storage.Archive;
import io.cairn.tools.storage.BackupAddress;
import io.cairn.tools.storage.BackupChoice;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.Lineage;
import io.cairn.tools.storage.RestorableRange;
import io.cairn.tools.storage.RestorableRange.Point;
import io.cairn.tools.storage.StoredBackup;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the backup and the archive that lead to a point in time. Like {@link BackupChoice}, it never guesses. Each
 * {@link IOException} lists what can be restored instead.
 */
final class RestorePlanner {
    /** How many files at the end of an archive are tried, in case the last ones are corrupt. */
    private static final int LAST_FILES_MAX = 16;

    private final BackupStore store;
    private final BackupAddress address;
    private final List<StoredBackup> backups;

    /**
     * The end of the archive, by cluster ID, for each cluster that archived entries after its newest backup. The
     * entries need not be restorable.
     */
    private final Map<Long, Point> archiveEnds = new HashMap<>();

    private RestorePlanner(BackupStore store, BackupAddress address, List<StoredBackup> backups) {
        this.store = store;
        this.address = address;
        this.backups = backups;
    }

    static RestorePlanner of(BackupStore store, BackupAddress address) throws IOException {
        try {
            RestorePlanner planner = new RestorePlanner(store, address, store.list());
            planner.findArchiveEnds();
            return planner;
        } catch (AccessDeniedException e) {
            if (address.backup().isEmpty()) {
                throw e;
            }
            // A single backup may be in a directory that this user is not allowed to list.
            return new RestorePlanner(store, address, List.of());
        }
    }

    private void findArchiveEnds() throws IOException {
        for (Map.Entry<Long, List<StoredBackup>> cluster :
                byCluster(backup -> true).entrySet()) {
            store.archive(cluster.getKey()).scan(last(cluster.getValue()).index() + 1, (file, corrupt) -> {
                archiveEnds.merge(cluster.getKey(), Point.after(file), Point::max);
                return true;
            });
        }
    }

    /** Each cluster's backups, oldest first. */
    private Map<Long, List<StoredBackup>> byCluster(Predicate<StoredBackup> wanted) {
        return backups.stream()
                .filter(backup -> backup.manifest().isPresent())
                .filter(wanted)
                .sorted(Comparator.comparingLong(StoredBackup::index))
                .collect(Collectors.groupingBy(
                        backup -> backup.clusterId().orElseThrow(), TreeMap::new, Collectors.toList()));
    }

    private static StoredBackup last(List<StoredBackup> some) {
        return some.get(some.size() - 1);
    }

    /**
     * Returns the highest archived revision of any cluster; 0 if no archive follows a newest backup. Revisions after a
     * gap count too, because clients may have seen them.
     */
    long highestArchivedRevision() {
        return archiveEnds.values().stream().mapToLong(Point::revision).max().orElse(0);
    }

    /** Plans a restore of the newest backup and the whole archive after it. */
    RestorePlan latest() throws IOException {
        StoredBackup newest = new BackupChoice(store, backups).newest(archiveEnds);
        List<String> problems = new ArrayList<>();
        RestorePlan plan = withArchive(newest, file -> false, problems::add);
        Point end = archiveEnds.get(plan.clusterId());
        if (end != null && end.index() > plan.end().index()) {
            throw new IOException("the archive continues to " + describe(end) + ", but its file with entry "
                    + (plan.end().index() + 1) + " is missing or corrupt"
                    + (problems.isEmpty() ? "" : " (" + String.join("; ", problems) + ")")
                    + ". To restore without the later entries: " + plan.advice());
        }
        return plan;
    }

    /**
     * Returns a warning that says how far the archive continues the backup that the address names; empty if the archive
     * does not continue it.
     */
    Optional<String> archiveLeftOut() throws IOException {
        Optional<StoredBackup> named = address.backup()
                .flatMap(name -> BackupStore.named(backups, name))
                .filter(backup -> backup.problem().isEmpty());
        if (named.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of(withArchive(named.get(), file -> false))
                .filter(plan -> !plan.files().isEmpty())
                .map(plan -> "restoring this backup without the archive after it; " + plan.advice());
    }

    /**
     * Plans a restore to a point in time, starting from the backup that the address names, or else from the last backup
     * before the point in time. For a log position, it returns one plan per backup, newest first. Each of those plans
     * replays the archive up to the next backup.
     */
    List<RestorePlan> to(PointInTime target) throws IOException {
        return switch (target) {
            case PointInTime.Position _ -> eachBackup(target);
            case PointInTime.Index entry -> reaching(entry);
            case PointInTime.Revision _, PointInTime.Time _ -> List.of(at(target));
        };
    }

    private boolean isNamed(StoredBackup backup) {
        return address.backup().map(backup.name()::equals).orElse(true);
    }

    private Map<Long, List<StoredBackup>> candidates() {
        return byCluster(backup -> isNamed(backup) && backup.problem().isEmpty());
    }

    /** Returns the backups of the one cluster that can be meant, oldest first. */
    private List<StoredBackup> ofOneCluster(String subject) throws IOException {
        Collection<List<StoredBackup>> clusters = candidates().values();
        if (clusters.isEmpty()) {
            throw noIntactBackup();
        }
        if (clusters.size() > 1) {
            throw ambiguous(
                    subject + " of several clusters in " + address.location(),
                    clusters.stream().flatMap(List::stream).toList());
        }
        return clusters.iterator().next();
    }

    /** A backup can contain later entries than its manifest names, so the one before it is planned too. */
    private List<RestorePlan> reaching(PointInTime.Index target) throws IOException {
        List<StoredBackup> oldestFirst = ofOneCluster(target + " could refer to entries");
        List<RestorePlan> plans = new ArrayList<>();
        for (StoredBackup backup : oldestFirst.reversed()) {
            if (backup.index() <= target.index() && plans.size() < 2) {
                plans.add(upToIndex(backup, target.index()));
            }
        }
        plans.removeIf(plan -> plan.end().index() < target.index());
        if (plans.isEmpty()) {
            throw new IOException(target + " is in no backup or archive. " + address.location() + " has these entries: "
                    + RestorableRange.of(store, oldestFirst, _ -> {}).stream()
                            .map(range ->
                                    range.from().index() + " to " + range.to().index())
                            .collect(Collectors.joining(", ")));
        }
        return plans;
    }

    /**
     * Plans the replay of all archived entries from an index on, in order. Each gap in the archive begins another plan.
     * The first plan may begin earlier.
     */
    List<RestorePlan> history(long fromIndex) throws IOException {
        List<StoredBackup> oldestFirst = ofOneCluster("there is the history");
        long before = oldestFirst.stream()
                .filter(backup -> backup.index() < fromIndex)
                .count();
        List<RestorePlan> plans = new ArrayList<>();
        for (StoredBackup backup : oldestFirst.subList((int) Math.max(0, before - 1), oldestFirst.size())) {
            if (plans.isEmpty() || backup.index() > plans.getLast().end().index()) {
                plans.add(withArchive(backup, _ -> false));
            }
        }
        plans.removeIf(plan -> plan.files().isEmpty());
        if (plans.isEmpty()) {
            throw new IOException("no archive follows a backup in " + address.location()
                    + "; only `cairn backup schedule --continuous` records the commands");
        }
        return plans;
    }

    private List<RestorePlan> eachBackup(PointInTime target) throws IOException {
        List<RestorePlan> plans = new ArrayList<>();
        List<StoredBackup> oldestFirst = ofOneCluster(target + " could refer to records");
        for (int i = oldestFirst.size() - 1; i >= 0; i--) {
            plans.add(upToIndex(
                    oldestFirst.get(i),
                    i + 1 < oldestFirst.size() ? oldestFirst.get(i + 1).index() : Long.MAX_VALUE));
        }
        return plans;
    }

    /** Plans the replay of a backup's archive up to the file that has this entry, or as far as it goes. */
    RestorePlan upToIndex(StoredBackup base, long index) throws IOException {
        return withArchive(base, file -> file.lastIndex() >= index);
    }

    /** @param target a revision or a time */
    RestorePlan at(PointInTime target) throws IOException {
        Map<Long, List<StoredBackup>> clusters = candidates();
        for (List<StoredBackup> ofCluster : clusters.values()) {
            Optional<RestorePlan> plan = reach(ofCluster, target);
            if (plan.isPresent()) {
                requireMovingTime(ofCluster.get(0), target);
                requireOneLineage(plan.get(), clusters, target);
                if (address.backup().isEmpty()) {
                    new BackupChoice(store, backups).requireTakeOver(plan.get().backup());
                }
                if (target instanceof PointInTime.Revision && plan.get().files().isEmpty()) {
                    requireOneState(plan.get().backup(), target);
                }
                return plan.get();
            }
        }
        for (List<StoredBackup> ofCluster : clusters.values()) {
            requireMovingTime(ofCluster.get(0), target);
        }
        throw outsideRanges(target, backups.stream().filter(this::isNamed).toList());
    }

    /**
     * Fails if the target falls into a period in which the cluster's time did not advance, which makes it ambiguous.
     * Reads the last archive file, because a stall that was caused by a clock being ahead is recorded only in later
     * files.
     */
    void requireMovingTime(StoredBackup backup, PointInTime target) throws IOException {
        if (!(target instanceof PointInTime.Time given)) {
            return;
        }
        Instant time = given.instant();
        for (TimeStandstill wire : lastFile(backup, file -> true).getStandstillsList()) {
            ClockStall clockStall = new ClockStall(
                    wire.getStoppedMs(),
                    wire.getEarliestMs(),
                    wire.getLatestMs(),
                    wire.getFirstRevision(),
                    wire.getLastRevision());
            if (clockStall.contains(time)) {
                throw new IOException(clockStall.explain(time, clockStall.firstRevision(), clockStall.lastRevision())
                        + ", or earlier ones if a clock was ahead. Name a revision or LOG@POSITION");
            }
        }
    }

    /**
     * Fails if the revision does not identify one state. That happens if the backup is already at the revision, and
     * records were appended later while the revision stayed the same.
     */
    private void requireOneState(StoredBackup backup, PointInTime revision) throws IOException {
        long sequence = backups.stream()
                .filter(other -> other.manifest().isPresent()
                        && other.clusterId().equals(backup.clusterId())
                        && compare(Point.of(other), revision) == 0)
                .mapToLong(RestorePlanner::sequence)
                .reduce(
                        lastFile(backup, file -> compare(Point.after(file), revision) == 0)
                                .getSequence(),
                        Math::max);
        if (sequence > sequence(backup)) {
            throw new IOException(
                    describe(revision) + " is ambiguous: records have no revisions, and logs changed after "
                            + backup.name()
                            + " while the revision stayed the same. Name a time or LOG@POSITION; or name a backup,"
                            + " without --at");
        }
    }

    private static long sequence(StoredBackup backup) {
        return backup.state().value("sequence").map(Long::parseLong).orElse(0L);
    }

    /** Reads the last intact archive file that follows the backup and passes the filter; empty if there is none. */
    private CommittedEntries lastFile(StoredBackup backup, Predicate<ArchiveFile> filter) throws IOException {
        Archive archive = store.archive(backup.clusterId().orElseThrow());
        Deque<ArchiveFile> files = new ArrayDeque<>();
        archive.scan(backup.index() + 1, (file, corrupt) -> {
            if (!corrupt && filter.test(file)) {
                files.push(file);
            }
            if (files.size() > LAST_FILES_MAX) {
                files.removeLast();
            }
            return true;
        });
        for (ArchiveFile file : files) {
            try {
                return archive.read(file);
            } catch (Archive.CorruptArchiveException ignored) {
                // A restore that needs this file reports the corruption.
            }
        }
        return CommittedEntries.getDefaultInstance();
    }

    private Optional<RestorePlan> reach(List<StoredBackup> oldestFirst, PointInTime target) throws IOException {
        Optional<StoredBackup> base = base(oldestFirst, target);
        if (base.isPresent()) {
            RestorePlan plan = upTo(base.get(), target);
            if (compare(plan.end(), target) >= 0) {
                return Optional.of(plan);
            }
        }
        return oldestFirst.stream()
                .filter(backup -> compare(Point.of(backup), target) == 0)
                .findFirst()
                .map(backup -> new RestorePlan(backup, List.of()));
    }

    /**
     * Returns the last backup from which a replay can reach the point in time. A backup at exactly the requested
     * revision does not qualify: it may include later commands that created no revision, such as appends.
     */
    private static Optional<StoredBackup> base(List<StoredBackup> oldestFirst, PointInTime target) {
        return oldestFirst.stream()
                .filter(backup -> compare(Point.of(backup), target) < (target instanceof PointInTime.Time ? 1 : 0))
                .reduce((earlier, later) -> later);
    }

    /**
     * Plans the replay of a backup's archive up to the point in time. If the target is a time, the plan normally ends
     * with the first file that extends beyond that time. If the preceding file ends in exactly the target's
     * millisecond, the plan ends there instead, so that it does not depend on another file that may be corrupt.
     */
    private RestorePlan upTo(StoredBackup base, PointInTime target) throws IOException {
        if (target instanceof PointInTime.Revision) {
            return withArchive(base, file -> compare(Point.after(file), target) >= 0);
        }
        RestorePlan plan = withArchive(base, file -> compare(Point.after(file), target) > 0);
        RestorePlan shorter = plan.limit(Math.max(0, plan.files().size() - 1));
        return compare(plan.end(), target) > 0 && compare(shorter.end(), target) == 0 ? shorter : plan;
    }

    private RestorePlan withArchive(StoredBackup base, Predicate<ArchiveFile> isLast) throws IOException {
        return withArchive(base, isLast, problem -> {});
    }

    private RestorePlan withArchive(StoredBackup base, Predicate<ArchiveFile> isLast, Consumer<String> problems)
            throws IOException {
        Archive archive = store.archive(base.clusterId().orElseThrow());
        return new RestorePlan(base, archive.recheckedAfter(base.index(), isLast, problems));
    }

    /**
     * Fails if the point in time may refer to another cluster, even if it falls into a gap in that
     * cluster's archive.
     */
    private void requireOneLineage(RestorePlan plan, Map<Long, List<StoredBackup>> clusters, PointInTime target)
            throws IOException {
        List<StoredBackup> candidates = new ArrayList<>();
        for (List<StoredBackup> ofCluster : clusters.values()) {
            boolean related = Lineage.of(plan.backup()).isRelatedTo(Lineage.of(last(ofCluster)));
            if (!related || spans(ofCluster, target)) {
                candidates.add(base(ofCluster, target).orElse(ofCluster.get(0)));
            }
        }
        if (candidates.stream().anyMatch(backup -> backup.clusterId().orElseThrow() != plan.clusterId())) {
            throw ambiguous(
                    describe(target) + " could refer to several clusters in " + address.location()
                            + " that are unrelated or ran at the same time",
                    candidates);
        }
    }

    private IOException ambiguous(String problem, List<StoredBackup> candidates) {
        return new IOException(problem + ". Specify the backup to begin with:"
                + candidates.stream()
                        .map(backup -> "\n  " + address.of(backup) + "  (cluster "
                                + Long.toHexString(backup.clusterId().orElseThrow()) + ")")
                        .collect(Collectors.joining()));
    }

    private IOException noIntactBackup() {
        return new IOException("there is no intact backup "
                + address.backup().map(name -> name + " ").orElse("") + "in " + address.location());
    }

    private boolean spans(List<StoredBackup> oldestFirst, PointInTime target) {
        Point newest = Point.of(last(oldestFirst));
        Point end = archiveEnds.getOrDefault(last(oldestFirst).clusterId().orElseThrow(), newest);
        return compare(Point.of(oldestFirst.get(0)), target) <= 0 && compare(end.max(newest), target) >= 0;
    }

    private IOException outsideRanges(PointInTime target, List<StoredBackup> considered) throws IOException {
        List<RestorableRange> ranges = RestorableRange.of(store, considered, corrupt -> {});
        if (ranges.isEmpty()) {
            return noIntactBackup();
        }
        return new IOException(describe(target) + " cannot be restored: " + reason(target, ranges)
                + ranges.stream().map(range -> "\n  " + describe(range)).collect(Collectors.joining()));
    }

    private String reason(PointInTime target, List<RestorableRange> ranges) {
        boolean afterAll = ranges.stream().allMatch(range -> compare(range.to(), target) < 0);
        if (afterAll && archiveEnds.values().stream().anyMatch(end -> compare(end, target) >= 0)) {
            return "a file of the archive before it is missing or corrupt. These ranges can be restored:";
        }
        if (ranges.stream().allMatch(range -> range.from().equals(range.to()))) {
            return "no archive follows a backup, so only the backups themselves can be restored:";
        }
        if (ranges.stream().allMatch(range -> compare(range.from(), target) > 0)) {
            return "it is before " + (address.backup().isPresent() ? "that" : "the first")
                    + " backup. These ranges can be restored:";
        }
        if (afterAll) {
            return "it is after the last write in these ranges; for the latest state, leave out --at:";
        }
        return "it lies in a gap between these ranges:";
    }

    /**
     * Returns a negative number if {@code point} is before {@code target}. Times are compared in milliseconds, the
     * precision of the Raft log.
     */
    private static int compare(Point point, PointInTime target) {
        return target instanceof PointInTime.Time time
                ? point.time().compareTo(time.instant().truncatedTo(ChronoUnit.MILLIS))
                : Long.compare(point.revision(), ((PointInTime.Revision) target).revision());
    }

    private static String describe(PointInTime target) {
        return target instanceof PointInTime.Time ? target.toString() : "revision " + target;
    }

    private static String describe(Point point) {
        return "revision " + point.revision() + " at " + point.time();
    }

    private static String describe(RestorableRange range) {
        return "cluster " + Long.toHexString(range.clusterId()) + ": " + describe(range.from())
                + (range.from().equals(range.to()) ? "" : " to " + describe(range.to()));
    }
}
