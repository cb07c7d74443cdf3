package io.cairn.cli.maintenance;

import io.cairn.client.CairnClient;
import io.cairn.client.admin.Maintenance.Upgrade;
import io.cairn.tools.storage.BackupInventory;
import io.cairn.tools.storage.BackupStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Checks that there is a recent backup, which is the only way to roll back a finalized upgrade. */
final class RollbackBackup {
    /** The maximum age of that backup. A rollback loses the writes after it. */
    private static final Duration AGE_MAX = Duration.ofHours(1);

    private static final String UNCHECKED =
            "no backup schedule has saved a backup in the last hour. Save one for a rollback with `cairn backup save LOCATION`, and check it with --backups=LOCATION";

    @Option(
            names = "--backups",
            paramLabel = "LOCATION",
            description =
                    "the directory or s3://BUCKET/PREFIX that has the backup for a rollback (default: rely on the backup schedules)")
    private @Nullable String location;

    /** Plans the upgrade, and adds a warning if it would raise a version without a recent backup. */
    Upgrade check(CairnClient client) throws IOException {
        Upgrade plan = client.maintenance().planUpgrade();
        if (plan.after().equals(plan.before()) || exists(client)) {
            return plan;
        }
        String problem = location == null
                ? UNCHECKED
                : location
                        + " has no good backup of this cluster from the last hour. Save one for a rollback with `cairn backup save`";
        return UpgradeCommand.withWarnings(plan, List.of(problem));
    }

    /** Returns whether a warning only says that no backup is known. One may have been saved by hand. */
    static boolean isUnchecked(String warning) {
        return warning.equals(UNCHECKED);
    }

    private boolean exists(CairnClient client) throws IOException {
        if (location == null) {
            return client.backups().schedules().stream()
                    .flatMap(schedule -> schedule.backupAge().stream())
                    .anyMatch(age -> age.compareTo(AGE_MAX) < 0);
        }
        try (BackupStore store = BackupStore.open(location)) {
            return !BackupInventory.of(store, client.members().list().header().clusterId())
                    .goodSince(Instant.now().minus(AGE_MAX))
                    .isEmpty();
        }
    }
}
