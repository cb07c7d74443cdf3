package io.cairn.cli.maintenance;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.command.Peers;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.VersionText;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.Maintenance.Upgrade;
import io.cairn.client.admin.PeerStatus;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "upgrade", description = "Completes a rolling upgrade", subcommands = UpgradeCommand.Finalize.class)
public final class UpgradeCommand extends CommandGroup {
    @Command(
            name = "finalize",
            description = {
                "Raises the cluster version and the state machine's version to what all members can run",
                "Older builds and older versions of the state machine cannot come back afterwards."
            })
    static final class Finalize extends ClientCommand {
        @Option(names = "--plan", description = "change nothing; exits with 1 if a member is in the way")
        private boolean plan;

        @Override
        protected int run(CairnClient client) {
            Upgrade upgrade = call(client);
            output(() -> json(upgrade), () -> {
                console().line(summary(upgrade));
                upgrade.obstacles().forEach(obstacle -> console().line("    " + obstacle));
            });
            return upgrade.obstacles().isEmpty() ? ExitCode.OK : ExitCode.ERROR;
        }

        private Upgrade call(CairnClient client) {
            try {
                return plan
                        ? client.maintenance().planUpgrade()
                        : client.maintenance().finalizeUpgrade();
            } catch (CairnException e) {
                List<String> older = e.kind() == CairnException.Kind.UNIMPLEMENTED ? ofVersionOne(client) : List.of();
                if (older.isEmpty()) {
                    throw e;
                }
                throw new CliException("upgrade these members first, which run a build of cluster version 1: "
                        + String.join(", ", older));
            }
        }

        /** Such a build does not have the call. */
        private static List<String> ofVersionOne(CairnClient client) {
            List<Peer> peers = Peers.all(client);
            return Peers.successes(
                            peers,
                            Peers.query(Peers.endpoints(peers), client.status().async()::peer))
                    .values()
                    .stream()
                    .filter(status -> status.supportedVersions().cluster() == 1)
                    .map(PeerStatus::name)
                    .sorted()
                    .toList();
        }

        private String summary(Upgrade upgrade) {
            if (upgrade.after().equals(upgrade.before())) {
                return "Nothing to finalize: the cluster runs at " + upgrade.before();
            }
            String change = " from " + upgrade.before() + " to " + upgrade.after();
            if (!upgrade.obstacles().isEmpty()) {
                return "Cannot go" + change + " yet:";
            }
            return plan ? "All members are ready to go" + change : "Finalized the upgrade" + change;
        }

        private static Json json(Upgrade upgrade) {
            return new Json()
                    .put("before", VersionText.json(upgrade.before()))
                    .put("after", VersionText.json(upgrade.after()))
                    .put("obstacles", upgrade.obstacles());
        }
    }
}
