package io.cairn.cli.backup;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.ClusterIds;
import io.cairn.cli.text.ConsoleListener;
import io.cairn.cli.text.ExitCode;
import io.cairn.tools.backup.BackupDeletion;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "delete",
        description = {
            "Deletes backups by name or by cluster ID",
            "",
            "Also deletes the files that no remaining backup needs."
        })
final class BackupDeleteCommand extends CliCommand {
    @Parameters(index = "0", paramLabel = "TARGET", description = BackupCommand.TARGET)
    private String target = "";

    @Parameters(
            index = "1..*",
            paramLabel = "NAME",
            description = "names of the backups, as shown by 'cairn backup list'")
    private List<String> names = new ArrayList<>();

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            description = "delete the archive and all backups of this cluster, except for backups that were renamed")
    private @Nullable String cluster;

    @Override
    protected void check() {
        if (names.isEmpty() == (cluster == null)) {
            throw badArguments("after TARGET, give either names of backups or --cluster-id");
        }
    }

    @Override
    protected int run() throws IOException {
        BackupDeletion deletion = new BackupDeletion(target, new ConsoleListener(console(), console()::line));
        boolean all = cluster == null
                ? deletion.byName(names)
                : deletion.ofCluster(ClusterIds.parse("--cluster-id", cluster));
        return all ? ExitCode.OK : ExitCode.ERROR;
    }
}
