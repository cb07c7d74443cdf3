package io.cairn.cli.maintenance;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.VersionText;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Maintenance.Upgrade;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "upgrade", description = "Completes a rolling upgrade", subcommands = UpgradeCommand.Finalize.class)
public final class UpgradeCommand extends CommandGroup {
    @Command(
            name = "finalize",
            description = {
                "Finalizes an upgrade, which cannot be undone",
                "",
                "Raises the cluster version and the state machine version to the highest versions that all"
                        + " members support. Afterwards, you can no longer roll back to an older version of Cairn or of"
                        + " the state machine.",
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

        @Override
        protected int run(CairnClient client) {
            Upgrade upgrade = plan
                    ? client.maintenance().planUpgrade()
                    : client.maintenance().finalizeUpgrade();
            output(() -> json(upgrade), () -> {
                console().line(summary(upgrade));
                upgrade.obstacles().forEach(obstacle -> console().line("    " + obstacle));
            });
            return upgrade.obstacles().isEmpty() ? ExitCode.OK : ExitCode.ERROR;
        }

        private String summary(Upgrade upgrade) {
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
                    .put("obstacles", upgrade.obstacles());
        }
    }
}
