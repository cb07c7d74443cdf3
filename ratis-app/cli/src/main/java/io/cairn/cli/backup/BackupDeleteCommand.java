package io.cairn.cli.backup;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.text.ExitCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "delete", description = "Deletes backups by name or cluster ID, and files that no other backup needs")
final class BackupDeleteCommand extends CliCommand {
    private static final int HEX = 16;

    @Parameters(index = "0", paramLabel = "TARGET", description = BackupCommand.TARGET)
    private String target = "";

    @Parameters(index = "1..*", paramLabel = "NAME", description = "as shown by cairn backup list")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            description = "delete the shipped log and all backups of this cluster, except renamed ones")
    private @Nullable String cluster;

    @Override
    protected void check() {
        if (names.isEmpty() == (cluster == null)) {
            throw badArguments("after TARGET, give either names of backups or --cluster-id");
        }
        if (cluster != null && !cluster.matches("[0-9a-fA-F]{1,16}")) {
            throw badArguments("--cluster-id takes a hexadecimal ID, as cairn backup list shows");
        }
        if (S3Address.is(target) && BackupStaging.address(target).backup().isPresent()) {
            throw badArguments("TARGET names one backup; put a space before that name");
        }
    }

    @Override
    protected int run() throws IOException {
        Set<Long> clusterIds = cluster == null ? Set.of() : Set.of(Long.parseUnsignedLong(cluster, HEX));
        try (BackupStore store = BackupStore.open(target)) {
            boolean all = true;
            for (StoredBackup backup : chosen(store.list(), clusterIds)) {
                all &= store.delete(backup, console()::line);
            }
            store.deleteLeftovers(clusterIds, console()::line);
            for (long clusterId : clusterIds) {
                long files = store.log(clusterId).deleteAll();
                if (files > 0) {
                    console().line("deleted " + files + " files of the shipped log");
                }
            }
            return all ? ExitCode.OK : ExitCode.ERROR;
        }
    }

    /** A name that is not there fails before anything is deleted. */
    private List<StoredBackup> chosen(List<StoredBackup> backups, Set<Long> clusterIds) throws IOException {
        List<StoredBackup> chosen = new ArrayList<>();
        for (String name : new LinkedHashSet<>(names)) {
            chosen.add(BackupStore.named(backups, name)
                    .orElseThrow(() -> new IOException("there is no backup " + name + " in " + target)));
        }
        backups.stream()
                .filter(backup -> clusterIds.stream().anyMatch(backup::belongsTo))
                .forEach(chosen::add);
        if (chosen.isEmpty()) {
            console().line("there is no backup of cluster " + cluster + " in " + target);
        }
        return chosen;
    }
}
