package io.cairn.cli.maintenance;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.VersionText;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Maintenance.Upgrade;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "upgrade",
        description = "Completes a rolling upgrade",
        subcommands = {UpgradeCommand.Check.class, UpgradeCommand.Finalize.class})
public final class UpgradeCommand extends CommandGroup {
    @Command(
            name = "check",
            description = {
                "Checks whether an upgrade is safe to finalize", "",
                "Reports members and backup schedules on an older release, state machine code that the new release cannot load, and a missing backup for a rollback. Exits with code 1 if it finds a problem.",
                        "",
                "Example:", "  cairn upgrade check --backups=s3://backups/shop"
            })
    static final class Check extends ClientCommand {
        @Mixin
        private RollbackBackup backup = new RollbackBackup();

        @Override
        protected int run(CairnClient client) throws IOException {
            Upgrade upgrade = backup.check(client);
            List<String> problems = Stream.concat(upgrade.obstacles().stream(), upgrade.warnings().stream())
                    .toList();
            output(() -> json(upgrade), () -> {
                console()
                        .line(
                                upgrade.obstacles().isEmpty() && !problems.isEmpty()
                                        ? "Found problems that do not block an upgrade:"
                                        : summary(upgrade, true));
                problems.forEach(problem -> console().line("    " + problem));
            });
            return problems.isEmpty() ? ExitCode.OK : ExitCode.ERROR;
        }
    }

    @Command(
            name = "finalize",
            description = {
                "Finalizes an upgrade, which cannot be undone",
                "",
                "Raises the cluster version and the state machine version to the highest versions that all"
                        + " members support. Afterwards, you can no longer roll back to an older version of Cairn or of"
                        + " the state machine. It stops at the problems that 'cairn upgrade check' reports, except that"
                        + " without --backups, a missing backup is only a warning.",
                "",
                "Example:",
                "  cairn upgrade finalize --plan"
            })
    static final class Finalize extends ClientCommand {
        @Option(
                names = "--plan",
                description =
                        "dry run: check whether the upgrade can be finalized, and exit with code 1 if a member blocks"
                                + " it")
        private boolean plan;

        @Option(names = "--force", description = "finalize despite the warnings")
        private boolean force;

        @Mixin
        private RollbackBackup backup = new RollbackBackup();

        @Override
        protected int run(CairnClient client) throws IOException {
            Upgrade checked = backup.check(client);
            checked.warnings().forEach(warning -> console().error("warning: " + warning));
            if (!plan
                    && !force
                    && checked.obstacles().isEmpty()
                    && !checked.after().equals(checked.before())
                    && checked.warnings().stream().anyMatch(warning -> !RollbackBackup.isUnchecked(warning))) {
                throw new CliException("nothing was finalized; solve these problems, or add --force");
            }
            Upgrade upgrade = plan ? checked : withWarnings(client.maintenance().finalizeUpgrade(), checked.warnings());
            output(() -> json(upgrade), () -> {
                console().line(summary(upgrade, plan));
                upgrade.obstacles().forEach(obstacle -> console().line("    " + obstacle));
            });
            return upgrade.obstacles().isEmpty() ? ExitCode.OK : ExitCode.ERROR;
        }
    }

    static Upgrade withWarnings(Upgrade upgrade, List<String> more) {
        return new Upgrade(
                upgrade.before(),
                upgrade.after(),
                upgrade.obstacles(),
                Stream.concat(upgrade.warnings().stream(), more.stream()).toList());
    }

    private static String summary(Upgrade upgrade, boolean plan) {
        if (upgrade.after().equals(upgrade.before())) {
            return "Nothing to finalize: the cluster runs at " + upgrade.before();
        }
        String change = " from " + upgrade.before() + " to " + upgrade.after();
        if (!upgrade.obstacles().isEmpty()) {
            return "Cannot upgrade" + change + " yet:";
        }
        return plan ? "All members are ready to upgrade" + change : "Finalized the upgrade" + change;
    }

    private static Json json(Upgrade upgrade) {
        return new Json()
                .put("before", VersionText.json(upgrade.before()))
                .put("after", VersionText.json(upgrade.after()))
                .put("obstacles", upgrade.obstacles())
                .put("warnings", upgrade.warnings());
    }
}
