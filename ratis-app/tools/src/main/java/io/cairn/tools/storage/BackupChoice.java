package io.cairn.tools.storage;

import io.cairn.common.snapshot.Manifest;
import io.cairn.tools.PointInTime;
import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Chooses a backup in a location when the operator names none. Fails rather than guesses if the choice is ambiguous.
 */
public final class BackupChoice {
    private final String location;
    private final List<StoredBackup> backups;
    private final TakeOver takeOver;

    /** @param backups all backups in the store */
    public BackupChoice(BackupStore store, List<StoredBackup> backups) {
        this.location = store.location().endsWith("/") ? store.location() : store.location() + "/";
        this.takeOver = new TakeOver(store, backups);
        this.backups = backups.stream()
                .sorted(Comparator.comparingLong(BackupChoice::revision))
                .toList();
    }

    /**
     * Returns the backup with the highest revision, provided that its cluster is the latest in the location. That is, a
     * restore must have created that cluster after the last backup of every other cluster there, and all those clusters
     * must be related to it through restores. An operator must also have confirmed the {@link TakeOver}.
     *
     * @throws IOException if there is no backup, the newest is corrupt, or another cluster's backup may be meant
     */
    StoredBackup newest() throws IOException {
        return newest(Map.of());
    }

    /**
     * @param archiveEnds the end of each archive, by cluster ID, which shows how long a cluster ran after its last
     *     backup
     */
    public StoredBackup newest(Map<Long, RestorableRange.Point> archiveEnds) throws IOException {
        if (backups.isEmpty()) {
            throw new IOException("there is no backup in " + location);
        }
        StoredBackup newest = mostAdvancedLike(backups.get(backups.size() - 1));
        if (newest.problem().isPresent()) {
            throw new IOException("the newest backup, " + newest.name() + ", is " + newest.condition() + " ("
                    + newest.problem().get() + ")"
                    + alternatives(". Specify another backup; the newest that are not known to be corrupt:"));
        }
        if (!backups.stream()
                .filter(other -> other.problem().isEmpty())
                .allMatch(other -> supersedes(newest, other, archiveEnds))) {
            throw unrelated();
        }
        requireTakeOver(newest);
        return newest;
    }

    /** Fails if the backup may come from a test copy of another cluster in the location. */
    public void requireTakeOver(StoredBackup backup) throws IOException {
        Optional<String> missing = takeOver.missing(backup.clusterId().orElseThrow());
        if (missing.isPresent()) {
            throw new IOException(
                    missing.get() + alternatives(". Otherwise specify a backup; the newest of each cluster:"));
        }
    }

    /**
     * Returns the oldest intact backup whose history may reach back to the point in time.
     *
     * @throws IOException if there is no such backup, or if another cluster's backup may be meant
     */
    public StoredBackup firstAfter(PointInTime point) throws IOException {
        List<StoredBackup> later = backups.stream()
                .filter(backup -> backup.problem().isEmpty() && isAtOrAfter(backup, point))
                .toList();
        if (later.isEmpty()) {
            throw new IOException("there is no intact backup in " + location + " from " + point + " or later");
        }
        StoredBackup first = later.get(0);
        if (!later.stream().allMatch(other -> supersedes(other, first, Map.of()))) {
            throw unrelated();
        }
        return first;
    }

    private static boolean isAtOrAfter(StoredBackup backup, PointInTime point) {
        return point instanceof PointInTime.Time time
                ? !time(backup).isBefore(time.instant())
                : revision(backup) >= ((PointInTime.Revision) point).revision();
    }

    private IOException unrelated() {
        return new IOException(location + " has backups of clusters that are unrelated or ran at the same time"
                + alternatives(". Specify a backup; the newest of each cluster:"));
    }

    /**
     * Returns the most advanced backup with the same cluster and revision as the given backup. Logs and the state
     * machine change without a new revision, and times depend on a clock, so the Raft index decides.
     */
    private StoredBackup mostAdvancedLike(StoredBackup last) {
        return backups.stream()
                .filter(other ->
                        revision(other) == revision(last) && other.clusterId().equals(last.clusterId()))
                .reduce((best, later) -> best.index() > later.index() ? best : later)
                .orElse(last);
    }

    private static boolean supersedes(
            StoredBackup newest, StoredBackup other, Map<Long, RestorableRange.Point> archiveEnds) {
        Lineage lineage = Lineage.of(newest);
        Instant archived = other.clusterId()
                .map(archiveEnds::get)
                .map(RestorableRange.Point::time)
                .orElse(Instant.EPOCH);
        return newest.clusterId().equals(other.clusterId())
                || lineage.isRelatedTo(Lineage.of(other))
                        && lineage.last()
                                .filter(restore -> restore.time().isAfter(time(other))
                                        && restore.time().isAfter(archived))
                                .isPresent();
    }

    private String alternatives(String heading) {
        Map<Long, StoredBackup> newest = new LinkedHashMap<>();
        backups.stream()
                .filter(backup -> backup.problem().isEmpty())
                .forEach(backup -> newest.put(backup.clusterId().orElse(0L), backup));
        return newest.isEmpty()
                ? ""
                : newest.entrySet().stream()
                        .map(each -> "\n  " + location + each.getValue().name() + "  (cluster "
                                + Long.toHexString(each.getKey()) + ")")
                        .collect(Collectors.joining("", heading, ""));
    }

    private static long revision(StoredBackup backup) {
        return BackupName.parse(backup.name())
                .map(BackupName::revision)
                .or(() -> backup.state().value("revision").map(Long::parseLong))
                .orElse(0L);
    }

    /**
     * Returns the time of a backup. Prefers the time in its name, because the manifest of an idle cluster may be older
     * than the backup.
     */
    private static Instant time(StoredBackup backup) {
        return BackupName.parse(backup.name())
                .map(BackupName::time)
                .or(() -> backup.manifest().map(Manifest::created))
                .orElse(Instant.EPOCH);
    }
}
