package io.cairn.cli.backup;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.ConsoleListener;
import io.cairn.cli.text.ExitCode;
import io.cairn.tools.restore.RestoreOptions;
import io.cairn.tools.restore.RestoredMember;
import io.cairn.tools.restore.Restorer;
import io.cairn.tools.restore.Staging;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "import",
        description = "Creates a new cluster from the data of another system",
        subcommands = ImportCommand.Etcd.class)
public final class ImportCommand extends CommandGroup {
    @Command(
            name = "etcd",
            description = {
                "Creates the data directories of a new cluster from etcd's data",
                "",
                "Imports the keys, leases and users of etcd 3.4 to 3.7.",
                "",
                "Example:",
                "  cairn import etcd etcd.db --name=n1 --data-dir=data/n1 \\",
                "    --initial-cluster=n1=http://10.0.0.1:2380"
            })
    static final class Etcd extends CliCommand {
        @Parameters(
                paramLabel = "SOURCE",
                description =
                        "a file from 'etcdctl snapshot save' (plain, zip or gzip), or the data directory of a stopped"
                                + " etcd member")
        private Path source = Path.of("");

        @Option(
                names = "--skip-hash-check",
                description =
                        "accept a copy of member/snap/db, which has no SHA-256 checksum and may be missing the most"
                                + " recent writes")
        private boolean skipHashCheck;

        @Mixin
        private final NewClusterOptions cluster = new NewClusterOptions();

        @Override
        protected int run() throws IOException {
            List<RestoredMember> members;
            try (ConsoleListener listener = new ConsoleListener(console(), line -> {})) {
                members = new Restorer(Staging.inCache(), listener)
                        .restore(source.toString(), cluster.value(), RestoreOptions.DEFAULTS.checkHash(!skipHashCheck))
                        .members();
            }
            for (RestoredMember member : members) {
                member.markAsFromEtcd();
            }
            output(NewClusterOptions.json(members), NewClusterOptions.table(members));
            return ExitCode.OK;
        }
    }
}
