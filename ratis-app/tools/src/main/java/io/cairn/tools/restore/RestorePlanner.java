package io.cairn.tools.restore;

import io.cairn.api.archive.ArchiveFile;
import io.cairn.tools.Moment;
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
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the backup and the archive that lead to a moment. Like {@link BackupChoice}, it refuses to guess: each
 * {@link IOException} tells the operator what can be restored instead.
 */
final class RestorePlanner {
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
            store.archive(cluster.getKey()).scan(last(cluster.getValue()).index() + 1, (file, damaged) -> {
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
     * The highest archived revision of any cluster; 0 if no archive follows a newest backup. Revisions after a gap
     * count too, because clients may have seen them.
     */
    long highestArchivedRevision() {
        return archiveEnds.values().stream().mapToLong(Point::revision).max().orElse(0);
    }

    /** Plans a restore of the newest backup and the whole archive after it. */
    RestorePlan latest() throws IOException {
        RestorePlan plan =
                withArchive(new BackupChoice(address.location(), backups).newest(archiveEnds), file -> false);
        Point end = archiveEnds.get(plan.clusterId());
        if (end != null && end.index() > plan.end().index()) {
            throw new IOException("the archive goes on to " + describe(end) + ", but its file with entry "
                    + (plan.end().index() + 1) + " is missing or damaged. To do without the rest: " + plan.advice());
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
     * Plans a restore to a moment, starting from the backup that the address names, or else from the last backup before
     * the moment.
     */
    RestorePlan at(Moment moment) throws IOException {
        Predicate<StoredBackup> named =
                backup -> address.backup().map(backup.name()::equals).orElse(true);
        Map<Long, List<StoredBackup>> clusters =
                byCluster(named.and(backup -> backup.problem().isEmpty()));
        for (List<StoredBackup> ofCluster : clusters.values()) {
            Optional<RestorePlan> plan = reach(ofCluster, moment);
            if (plan.isPresent()) {
                requireOneLineage(plan.get(), clusters, moment);
                return plan.get();
            }
        }
        throw outsideRanges(moment, backups.stream().filter(named).toList());
    }

    private Optional<RestorePlan> reach(List<StoredBackup> oldestFirst, Moment moment) throws IOException {
        Optional<StoredBackup> base = base(oldestFirst, moment);
        if (base.isPresent()) {
            RestorePlan plan = upTo(base.get(), moment);
            if (compare(plan.end(), moment) >= 0) {
                return Optional.of(plan);
            }
        }
        return oldestFirst.stream()
                .filter(backup -> compare(Point.of(backup), moment) == 0)
                .findFirst()
                .map(backup -> new RestorePlan(backup, List.of()));
    }

    /**
     * The last backup from which a replay can reach the moment. A backup at exactly the requested revision does not
     * qualify: it may include later commands that created no revision, such as appends.
     */
    private static Optional<StoredBackup> base(List<StoredBackup> oldestFirst, Moment moment) {
        return oldestFirst.stream()
                .filter(backup -> compare(Point.of(backup), moment) < (moment instanceof Moment.Time ? 1 : 0))
                .reduce((earlier, later) -> later);
    }

    /**
     * Plans the replay of a backup's archive up to the moment. Several files may end in the same millisecond as the
     * moment. The file after them is left out, because it is not needed and may be damaged.
     */
    private RestorePlan upTo(StoredBackup base, Moment moment) throws IOException {
        if (moment instanceof Moment.Revision) {
            return withArchive(base, file -> compare(Point.after(file), moment) >= 0);
        }
        RestorePlan plan = withArchive(base, file -> compare(Point.after(file), moment) > 0);
        RestorePlan shorter = plan.limit(Math.max(0, plan.files().size() - 1));
        return compare(plan.end(), moment) > 0 && compare(shorter.end(), moment) == 0 ? shorter : plan;
    }

    private RestorePlan withArchive(StoredBackup base, Predicate<ArchiveFile> isLast) throws IOException {
        Archive archive = store.archive(base.clusterId().orElseThrow());
        return new RestorePlan(base, archive.after(base.index(), isLast));
    }

    /**
     * Fails if the moment may refer to another cluster, even if the moment falls into a gap in that cluster's archive.
     */
    private void requireOneLineage(RestorePlan plan, Map<Long, List<StoredBackup>> clusters, Moment moment)
            throws IOException {
        List<StoredBackup> candidates = new ArrayList<>();
        for (List<StoredBackup> ofCluster : clusters.values()) {
            boolean related = Lineage.of(plan.backup()).isRelatedTo(Lineage.of(last(ofCluster)));
            if (!related || spans(ofCluster, moment)) {
                candidates.add(base(ofCluster, moment).orElse(ofCluster.get(0)));
            }
        }
        if (candidates.stream().anyMatch(backup -> backup.clusterId().orElseThrow() != plan.clusterId())) {
            throw new IOException(describe(moment) + " may mean clusters in " + address.location()
                    + " that are unrelated or ran at the same time. Specify the backup to begin with:"
                    + candidates.stream()
                            .map(backup -> "\n  " + address.of(backup) + "  (cluster "
                                    + Long.toHexString(backup.clusterId().orElseThrow()) + ")")
                            .collect(Collectors.joining()));
        }
    }

    private boolean spans(List<StoredBackup> oldestFirst, Moment moment) {
        Point newest = Point.of(last(oldestFirst));
        Point end = archiveEnds.getOrDefault(last(oldestFirst).clusterId().orElseThrow(), newest);
        return compare(Point.of(oldestFirst.get(0)), moment) <= 0 && compare(end.max(newest), moment) >= 0;
    }

    private IOException outsideRanges(Moment moment, List<StoredBackup> considered) throws IOException {
        List<RestorableRange> ranges = RestorableRange.of(store, considered, damaged -> {});
        if (ranges.isEmpty()) {
            return new IOException("there is no intact backup "
                    + address.backup().map(name -> name + " ").orElse("") + "in " + address.location());
        }
        return new IOException(describe(moment) + " cannot be restored: " + reason(moment, ranges)
                + ranges.stream().map(range -> "\n  " + describe(range)).collect(Collectors.joining()));
    }

    private String reason(Moment moment, List<RestorableRange> ranges) {
        boolean afterAll = ranges.stream().allMatch(range -> compare(range.to(), moment) < 0);
        if (afterAll && archiveEnds.values().stream().anyMatch(end -> compare(end, moment) >= 0)) {
            return "a file of the archive before it is missing or damaged. These can:";
        }
        if (ranges.stream().allMatch(range -> range.from().equals(range.to()))) {
            return "no archive follows a backup, so only the backups' own moments can:";
        }
        if (ranges.stream().allMatch(range -> compare(range.from(), moment) > 0)) {
            return "it is before " + (address.backup().isPresent() ? "that" : "the first") + " backup. These can:";
        }
        if (afterAll) {
            return "it is after the last write in these ranges; for the latest state, leave out --at:";
        }
        return "it lies in a gap between these ranges:";
    }

    /**
     * Returns a negative number if the point is before the moment. Times are compared in milliseconds, the precision of
     * the Raft log.
     */
    private static int compare(Point point, Moment moment) {
        return moment instanceof Moment.Time time
                ? point.time().compareTo(time.instant().truncatedTo(ChronoUnit.MILLIS))
                : Long.compare(point.revision(), ((Moment.Revision) moment).revision());
    }

    private static String describe(Moment moment) {
        return moment instanceof Moment.Time ? moment.toString() : "revision " + moment;
    }

    private static String describe(Point point) {
        return "revision " + point.revision() + " at " + point.time();
    }

    private static String describe(RestorableRange range) {
        return "cluster " + Long.toHexString(range.clusterId()) + ": " + describe(range.from())
                + (range.from().equals(range.to()) ? "" : " to " + describe(range.to()));
    }
}
