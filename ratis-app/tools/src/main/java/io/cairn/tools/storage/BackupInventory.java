package io.cairn.tools.storage;

import io.cairn.common.ShellWord;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The backups in a store, as the backup schedule of one cluster sees them. Only that cluster's backups count.
 *
 * @param location the path or URL of the store, as shown to an operator
 */
public record BackupInventory(String location, long clusterId, List<StoredBackup> all) {
    /**
     * How long the last backup of a cluster version is kept. It is the only way to roll back a finalized upgrade, and a
     * month covers the jobs that an application runs rarely.
     */
    public static final Duration ROLLBACK_PERIOD = Duration.ofDays(30);

    public static BackupInventory of(BackupStore store, long clusterId) throws IOException {
        return new BackupInventory(store.location(), clusterId, store.list());
    }

    public List<StoredBackup> own() {
        return all.stream().filter(backup -> backup.belongsTo(clusterId)).toList();
    }

    /** Returns an inventory of those of the cluster's own backups that pass the filter. */
    public BackupInventory only(Predicate<StoredBackup> filter) {
        return new BackupInventory(
                location, clusterId, own().stream().filter(filter).toList());
    }

    public List<BackupName> good() {
        return own().stream()
                .filter(StoredBackup::isGood)
                .map(BackupInventory::name)
                .toList();
    }

    public List<StoredBackup> goodSince(Instant time) {
        return own().stream()
                .filter(backup -> backup.isGood() && name(backup).time().isAfter(time))
                .toList();
    }

    /** Returns the good backup with the highest Raft index. */
    public Optional<StoredBackup> newest() {
        return own().stream().filter(StoredBackup::isGood).max(Comparator.comparingLong(StoredBackup::index));
    }

    /** The Raft index of the oldest backup, good or not; 0 if there is none. */
    public long oldestIndex() {
        return own().stream().mapToLong(StoredBackup::index).min().orElse(0);
    }

    /** The Raft index of the next backup after the given backup, if there is one. */
    public OptionalLong indexAfter(StoredBackup backup) {
        return own().stream()
                .mapToLong(StoredBackup::index)
                .filter(index -> index > backup.index())
                .min();
    }

    /** @param own one of {@link #own} */
    public static BackupName name(StoredBackup own) {
        return BackupName.parse(own.name()).orElseThrow();
    }

    /**
     * Returns the backups to delete, oldest first. A backup that is not {@linkplain StoredBackup#isGood good} never
     * causes a good backup to be deleted. Such a backup may still be repaired, so it is kept for as long as a good
     * backup would be. It is also kept for at least a day, because its verification may be in progress. Manual
     * backups are neither deleted nor counted.
     *
     * @param rule selects the backups that are not to be kept
     */
    public List<StoredBackup> outdated(UnaryOperator<List<BackupName>> rule, Instant now) {
        BackupInventory scheduled = only(backup -> !backup.isManual());
        List<StoredBackup> own = scheduled.own();
        Set<BackupName> amongGood = Set.copyOf(rule.apply(scheduled.good()));
        Set<BackupName> amongAll =
                Set.copyOf(rule.apply(own.stream().map(BackupInventory::name).toList()));
        Instant limit = now.minus(BackupStore.ABANDONED_AFTER);
        Set<StoredBackup> forRollback = lastOfEachVersion(now);
        return own.stream()
                .filter(backup -> !forRollback.contains(backup))
                .filter(backup -> backup.isGood()
                        ? amongGood.contains(name(backup))
                        : amongAll.contains(name(backup)) && name(backup).time().isBefore(limit))
                .toList();
    }

    /** Returns the last good backup of each cluster version, unless it is older than {@link #ROLLBACK_PERIOD}. */
    private Set<StoredBackup> lastOfEachVersion(Instant now) {
        return Set.copyOf(goodSince(now.minus(ROLLBACK_PERIOD)).stream()
                .collect(Collectors.toMap(
                        StoredBackup::clusterVersion,
                        backup -> backup,
                        BinaryOperator.maxBy(
                                Comparator.comparingLong(StoredBackup::index).thenComparing(StoredBackup::name))))
                .values());
    }

    /** Returns messages for the operator about other clusters' backups and about corrupt backups. */
    public Set<String> notices() {
        Set<String> notices = new LinkedHashSet<>();
        for (StoredBackup backup : all) {
            boolean foreign = backup.clusterId().filter(id -> id != clusterId).isPresent();
            if (foreign && BackupName.parse(backup.name()).isPresent()) {
                notices.add(otherCluster(Long.toHexString(backup.clusterId().orElseThrow())));
            } else if (!foreign) {
                backup.problem().ifPresent(problem -> notices.add(corrupt(backup, problem)));
            }
        }
        return notices;
    }

    private String otherCluster(String id) {
        return location + " also holds backups of cluster " + id + ": another cluster, or this one before a restore."
                + " This schedule neither counts nor deletes them. That cluster may still need them; if not, see `cairn backup delete --help`";
    }

    private String corrupt(StoredBackup backup, String problem) {
        String line = backup.name() + " is " + backup.condition() + " and does not count as a backup (" + problem + ")";
        return backup.belongsTo(clusterId)
                ? line
                : line + ". This schedule never deletes it. To delete it: " + deleteCommand(backup.name());
    }

    private String deleteCommand(String argument) {
        return "cairn backup delete " + ShellWord.of(location) + " " + ShellWord.of(argument);
    }
}
