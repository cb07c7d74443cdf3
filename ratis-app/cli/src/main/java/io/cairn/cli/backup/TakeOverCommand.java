package io.cairn.cli.backup;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.ClusterIds;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.common.ShellWord;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.TakeOver;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "take-over",
        description = {
            "Confirms that a restored cluster replaces the earlier cluster in a backup location",
            "",
            "Until then, a restore uses the backups of the restored cluster only if you name one, because that"
                    + " cluster may be a test. This command does not connect to a cluster, and deletes nothing."
        })
final class TakeOverCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "TARGET", description = BackupCommand.TARGET)
    private String target = "";

    @Parameters(
            index = "1",
            paramLabel = "CLUSTER-ID",
            description = "ID of the restored cluster, as shown by 'cairn backup list'")
    private String cluster = "";

    @Override
    protected int run() throws IOException {
        long clusterId = ClusterIds.parse("CLUSTER-ID", cluster);
        try (BackupStore store = BackupStore.open(target)) {
            for (long rival : TakeOver.in(store).confirm(clusterId)) {
                console()
                        .error("cluster " + Long.toHexString(rival)
                                + " is not confirmed. While it has the newest backup, a restore needs the name of a backup."
                                + " If it is a test, run `cairn backup delete " + ShellWord.of(target)
                                + " --cluster-id=" + Long.toHexString(rival) + "`");
            }
        }
        String id = Long.toHexString(clusterId);
        output(new Json().put("cluster_id", id), "Cluster " + id + " has taken over " + target);
        return ExitCode.OK;
    }
}
