package io.cairn.tools.storage;

import io.cairn.api.archive.ArchiveFile;
import io.cairn.common.snapshot.Manifest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A range of one cluster's history in which every point in time can be restored: a backup, and the archive that follows
 * it without a gap. A backup that no archive follows is a range of a single point in time.
 *
 * @param backups the backups in the range, oldest first; at least one
 */
public record RestorableRange(long clusterId, List<StoredBackup> backups, Point from, Point to) {
    /** A point in a cluster's history. */
    public record Point(long index, long revision, Instant time) {
        /**
         * Returns the point of a backup. The backup contains every entry up to the point's index. It may contain later
         * entries, but none that is newer than the point's time.
         */
        public static Point of(StoredBackup backup) {
            Manifest manifest = backup.manifest().orElseThrow();
            return new Point(
                    manifest.info().index(),
                    backup.state().value("revision").map(Long::parseLong).orElse(0L),
                    backup.state()
                            .time("time")
                            .or(() -> BackupName.parse(backup.name()).map(BackupName::time))
                            .orElse(manifest.created()));
        }

        public static Point after(ArchiveFile file) {
            return new Point(file.lastIndex(), file.revision(), file.time());
        }

        public Point max(Point other) {
            return new Point(
                    Math.max(index, other.index),
                    Math.max(revision, other.revision),
                    time.isAfter(other.time) ? time : other.time);
        }
    }

    /** A sequence of archive files without a gap. */
    private record Run(long firstIndex, Point end) {}

    /**
     * Returns the ranges of all clusters, sorted by first revision. Lists the archive files without reading them.
     *
     * @param backups the backups of the store; those that are known to be corrupt do not count
     * @param corrupt receives the location of each archive file that is left out because it is known to be corrupt
     */
    public static List<RestorableRange> of(BackupStore store, List<StoredBackup> backups, Consumer<String> corrupt)
            throws IOException {
        Map<Long, List<StoredBackup>> byCluster = new TreeMap<>();
        backups.stream()
                .filter(backup -> backup.problem().isEmpty())
                .sorted(Comparator.comparingLong(StoredBackup::index))
                .forEach(backup -> byCluster
                        .computeIfAbsent(backup.clusterId().orElseThrow(), id -> new ArrayList<>())
                        .add(backup));
        List<RestorableRange> ranges = new ArrayList<>();
        for (Map.Entry<Long, List<StoredBackup>> cluster : byCluster.entrySet()) {
            ranges.addAll(of(store.archive(cluster.getKey()), cluster.getValue(), corrupt));
        }
        ranges.sort(Comparator.comparingLong(range -> range.from().revision()));
        return ranges;
    }

    private static Deque<RestorableRange> of(Archive archive, List<StoredBackup> oldestFirst, Consumer<String> corrupt)
            throws IOException {
        Deque<Run> runs = runs(archive, Point.of(oldestFirst.get(0)).index() + 1, corrupt);
        Deque<RestorableRange> ranges = new ArrayDeque<>();
        for (StoredBackup backup : oldestFirst) {
            Point from = Point.of(backup);
            Point to = runs.stream()
                    .filter(run ->
                            run.firstIndex() <= from.index() + 1 && run.end().index() > from.index())
                    .map(Run::end)
                    .reduce(from, Point::max);
            RestorableRange range = new RestorableRange(archive.clusterId(), List.of(backup), from, to);
            boolean joins = !ranges.isEmpty() && ranges.getLast().to().index() >= from.index();
            ranges.addLast(joins ? ranges.removeLast().followedBy(range) : range);
        }
        return ranges;
    }

    /** Returns whether the range extends beyond the point in time of its first backup. */
    public boolean hasArchive() {
        return to.index() > from.index();
    }

    private RestorableRange followedBy(RestorableRange next) {
        List<StoredBackup> all =
                Stream.concat(backups.stream(), next.backups.stream()).toList();
        return new RestorableRange(clusterId, all, from, to.max(next.to));
    }

    private static Deque<Run> runs(Archive archive, long index, Consumer<String> corrupt) throws IOException {
        Deque<Run> runs = new ArrayDeque<>();
        archive.scan(index, (file, knownCorrupt) -> {
            if (knownCorrupt) {
                corrupt.accept(archive.locate(file));
            } else {
                Run run = new Run(file.firstIndex(), Point.after(file));
                while (!runs.isEmpty() && runs.getLast().end().index() + 1 >= run.firstIndex()) {
                    Run before = runs.removeLast();
                    run = new Run(
                            Math.min(before.firstIndex(), run.firstIndex()),
                            before.end().max(run.end()));
                }
                runs.addLast(run);
            }
            return true;
        });
        return runs;
    }
}
