package io.cairn.cli.backup;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.common.ByteSize;
import io.cairn.common.GoDuration;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.Lineage;
import io.cairn.tools.storage.RestorableRange;
import io.cairn.tools.storage.StoredBackup;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "list",
        description = {
            "Lists backups and the time ranges that can be restored",
            "",
            "This command does not read the data in the backups. To check the data, use 'cairn backup" + " verify'."
        })
final class BackupListCommand extends CliCommand {
    @Parameters(paramLabel = "TARGET", description = BackupCommand.TARGET)
    private String target = "";

    @Override
    protected int run() throws IOException {
        try (BackupStore store = BackupStore.open(target)) {
            List<StoredBackup> backups = store.list();
            List<RestorableRange> ranges = RestorableRange.of(store, backups, this::warnOfCorruption);
            output(() -> backups.stream().map(backup -> json(backup, ranges)).toList(), () -> {
                printColumns(table(backups));
                if (ranges.stream().anyMatch(RestorableRange::hasArchive)) {
                    console().line("");
                    printColumns(rangeTable(ranges));
                }
            });
            return backups.stream().anyMatch(backup -> backup.problem().isPresent()) ? ExitCode.ERROR : ExitCode.OK;
        }
    }

    private void warnOfCorruption(String file) {
        console().error("warning: " + file + " is corrupt, so no restorable range includes it");
    }

    private static Table table(List<StoredBackup> backups) {
        Table table = new Table("name", "cluster", "revision", "age", "size", "saved", "restored from", "verified");
        for (StoredBackup backup : backups) {
            table.row(
                    backup.name(),
                    backup.clusterId().map(Long::toHexString).orElse(""),
                    backup.state().value("revision").orElse(""),
                    backup.manifest().map(manifest -> age(manifest.created())).orElse(""),
                    backup.manifest()
                            .map(manifest -> ByteSize.format(manifest.bytes()))
                            .orElse(""),
                    backup.isManual() ? "manually" : "",
                    Lineage.of(backup).last().map(Lineage.Restore::toString).orElse(""),
                    backup.problem()
                            .map(problem -> backup.condition().toUpperCase(Locale.ROOT) + " " + problem)
                            .or(() -> backup.verified()
                                    .map(time -> age(time) + " ago" + (backup.isStale() ? ", STALE" : "")))
                            .orElse("never"));
        }
        return table;
    }

    private static Table rangeTable(List<RestorableRange> ranges) {
        Table table = new Table("restorable in cluster", "from", "to", "from revision", "to revision");
        for (RestorableRange range : ranges) {
            table.row(
                    Long.toHexString(range.clusterId()),
                    range.from().time(),
                    range.to().time(),
                    range.from().revision(),
                    range.to().revision());
        }
        return table;
    }

    private static String age(Instant then) {
        return GoDuration.format(Duration.ofSeconds(
                Math.max(0, Duration.between(then, Instant.now()).toSeconds())));
    }

    private static Json json(RestorableRange range) {
        return new Json()
                .put("from_time", range.from().time().toString())
                .put("to_time", range.to().time().toString())
                .put("from_revision", range.from().revision())
                .put("to_revision", range.to().revision());
    }

    private static Json json(StoredBackup backup, List<RestorableRange> ranges) {
        Json json = new Json().put("name", backup.name());
        ranges.stream()
                .filter(range -> range.backups().contains(backup))
                .forEach(range -> json.put("range", json(range)));
        backup.state().value("revision").ifPresent(revision -> json.put("revision", Long.parseLong(revision)));
        backup.manifest()
                .ifPresent(manifest -> json.put("files", manifest.files().size())
                        .put("bytes", manifest.bytes())
                        .put("created", manifest.created().toString()));
        return json.putUnlessEmpty("stale", backup.isStale())
                .putUnlessEmpty("manual", backup.isManual())
                .putUnlessEmpty(
                        "verified", backup.verified().map(Instant::toString).orElse(""))
                .putUnlessEmpty("hash", backup.state().value("hash").orElse(""))
                .putUnlessEmpty("peer", backup.state().value("peer").orElse(""))
                .putUnlessEmpty(
                        "cluster_id", backup.clusterId().map(Long::toHexString).orElse(""))
                .put(
                        "lineage",
                        Lineage.of(backup).restores().stream()
                                .map(BackupListCommand::json)
                                .toList())
                .putUnlessEmpty("problem", backup.problem().orElse(""));
    }

    private static Json json(Lineage.Restore restore) {
        return new Json()
                .putUnlessEmpty(
                        "source_cluster_id",
                        restore.sourceCluster() == 0 ? "" : Long.toHexString(restore.sourceCluster()))
                .put("source_revision", restore.sourceRevision())
                .put("first_revision", restore.firstRevision())
                .put("time", restore.time().toString());
    }
}
