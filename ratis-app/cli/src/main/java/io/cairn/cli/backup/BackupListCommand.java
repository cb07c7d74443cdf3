package io.cairn.cli.backup;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.text.ByteSize;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.common.GoDuration;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(name = "list", description = "Lists the backups in TARGET, oldest first, without reading their data")
final class BackupListCommand extends CliCommand {
    @Parameters(paramLabel = "TARGET", description = BackupCommand.TARGET)
    private String target = "";

    @Override
    protected int run() throws IOException {
        try (BackupStore store = BackupStore.open(target)) {
            List<StoredBackup> backups = store.list();
            output(backups.stream().map(BackupListCommand::json).toList(), table(backups));
            return backups.stream().anyMatch(backup -> backup.problem().isPresent()) ? ExitCode.ERROR : ExitCode.OK;
        }
    }

    private static Table table(List<StoredBackup> backups) {
        Table table = new Table("name", "cluster", "revision", "age", "size", "restored from", "verified");
        for (StoredBackup backup : backups) {
            table.row(
                    backup.name(),
                    backup.clusterId().map(Long::toHexString).orElse(""),
                    backup.state().value("revision").orElse(""),
                    backup.manifest().map(manifest -> age(manifest.created())).orElse(""),
                    backup.manifest()
                            .map(manifest -> ByteSize.format(manifest.bytes()))
                            .orElse(""),
                    Lineage.of(backup).last().map(Lineage.Restore::toString).orElse(""),
                    backup.problem()
                            .map(problem -> "CORRUPT " + problem)
                            .or(() -> backup.verified().map(time -> age(time) + " ago"))
                            .orElse("never"));
        }
        return table;
    }

    private static String age(Instant then) {
        return GoDuration.format(Duration.ofSeconds(
                Math.max(0, Duration.between(then, Instant.now()).toSeconds())));
    }

    private static Json json(StoredBackup backup) {
        Json json = new Json().put("name", backup.name());
        backup.state().value("revision").ifPresent(revision -> json.put("revision", Long.parseLong(revision)));
        backup.manifest()
                .ifPresent(manifest -> json.put("files", manifest.files().size())
                        .put("bytes", manifest.bytes())
                        .put("created", manifest.created().toString()));
        return json.putUnlessEmpty(
                        "verified", backup.verified().map(Instant::toString).orElse(""))
                .putUnlessEmpty("hash", backup.state().value("hash").orElse(""))
                .putUnlessEmpty("peer", backup.state().value("peer").orElse(""))
                .putUnlessEmpty(
                        "cluster_id", backup.clusterId().map(Long::toHexString).orElse(""))
                .put(
                        "lineage",
                        Lineage.of(backup).restores().stream()
                                .map(Lineage.Restore::json)
                                .toList())
                .putUnlessEmpty("problem", backup.problem().orElse(""));
    }
}
