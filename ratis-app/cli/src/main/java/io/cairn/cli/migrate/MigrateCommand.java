package io.cairn.cli.migrate;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.ClusterAccess;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.ProgressLine;
import io.cairn.client.CairnClient;
import io.cairn.common.GoDuration;
import io.cairn.tools.Retry;
import io.cairn.tools.migrate.Migration;
import io.cairn.tools.migrate.Migration.Outcome;
import io.cairn.tools.migrate.Migration.Uncopied;
import io.cairn.tools.migrate.MigrationEndpoints;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "migrate",
        description = {
            "Migrates a running etcd or Cairn cluster to this cluster",
            "",
            "First restore this cluster from a snapshot of the old cluster with --bump-revision=0"
                    + " --no-mark-compacted. This command then replicates all later changes. When writes to the old"
                    + " cluster have stopped and both clusters have the same data, it prompts you to switch the"
                    + " clients, renews their leases for the time in --hold-leases, and exits.",
            "",
            "Only keys and leases are copied. The command fails if users or roles differ, or if the old cluster has"
                    + " logs or data of a state machine. No other client"
                    + " may write to the new cluster before the switch. You can safely interrupt this command and"
                    + " run it again.",
            "",
            "Example:",
            "  cairn migrate --from=etcd-1:2379 --endpoints=cairn-1:2379"
        })
public final class MigrateCommand extends ClientCommand {
    private static final Duration UPDATE_INTERVAL = Duration.ofMillis(200);

    @Option(
            names = "--from",
            required = true,
            split = ",",
            paramLabel = "HOST:PORT",
            description = "endpoints of the old cluster (required)")
    private List<String> from = new ArrayList<>();

    @Option(
            names = "--from-user",
            paramLabel = "NAME[:PASSWORD]",
            description = "user to authenticate as in the old cluster")
    private @Nullable String user;

    @Option(names = "--from-cacert", paramLabel = "FILE", description = "CA bundle (PEM) for verifying the old cluster")
    private String authorities = "";

    @Option(names = "--from-cert", paramLabel = "FILE", description = "client certificate (PEM) for the old cluster")
    private String certificate = "";

    @Option(names = "--from-key", paramLabel = "FILE", description = "private key (PEM) of --from-cert")
    private String key = "";

    @Option(
            names = "--quiet",
            paramLabel = "DURATION",
            description = "finish when the old cluster has received no writes for this long (default: 10s)")
    private Duration quiet = Duration.ofSeconds(10);

    @Option(
            names = "--hold-leases",
            paramLabel = "DURATION",
            description = "how long to keep renewing leases at the end, while their holders switch to the new cluster"
                    + " (default: 1m)")
    private Duration holdLeases = Duration.ofMinutes(1);

    @Option(names = "--ignore-users", description = "finish although users, roles or authentication differ")
    private boolean ignoresUsers;

    @Option(
            names = "--ignore-logs",
            description = "finish although changes to logs and to the state machine's data since the snapshot are lost")
    private boolean ignoresLogs;

    @Override
    protected void check() {
        if (quiet.isNegative() || quiet.isZero()) {
            throw badArguments("--quiet must be positive");
        }
        if (holdLeases.isNegative()) {
            throw badArguments("--hold-leases must not be negative");
        }
    }

    @Override
    protected int run(CairnClient client) throws InterruptedException {
        ClusterAccess old = new ClusterAccess(from, user, null, authorities, certificate, key, false);
        Printer printer = new Printer();
        try (CairnClient source = globals().connect(old)) {
            MigrationEndpoints clusters = new MigrationEndpoints(source, client, new Retry(printer::waiting));
            new Migration(clusters, quiet, holdLeases, ignored(), printer).run();
            return ExitCode.OK;
        } finally {
            printer.line.end();
        }
    }

    private Set<Uncopied> ignored() {
        Set<Uncopied> ignored = EnumSet.noneOf(Uncopied.class);
        if (ignoresUsers) {
            ignored.add(Uncopied.USERS);
        }
        if (ignoresLogs) {
            ignored.add(Uncopied.LOGS);
        }
        return ignored;
    }

    private final class Printer implements Migration.Listener {
        private final ProgressLine line = new ProgressLine(console(), UPDATE_INTERVAL);

        @Override
        public void at(long revision, long behind) {
            line.update(() -> "at revision " + revision + ", " + behind + " behind");
        }

        /** Reports that a call to one of the clusters failed with a transient error. */
        void waiting(String why) {
            line.end();
            console().error("waiting: " + why);
            console().flush();
        }

        @Override
        public void done(Outcome outcome) {
            line.end();
            if (outcome.usersChanged()) {
                console().error("ignoring that users or roles differ, or that only one cluster has authentication");
            }
            if (outcome.keysOnly()) {
                console().error("ignoring changes to logs and to the state machine's keys and timers");
            }
            output(
                    () -> new Json()
                            .put("revision", outcome.revision())
                            .put("followed", outcome.followed())
                            .put("leases", outcome.leases())
                            .put("users_changed", outcome.usersChanged())
                            .put("keys_only", outcome.keysOnly()),
                    () -> show(outcome));
            console().deliver();
        }

        private void show(Outcome outcome) {
            console()
                    .line("both clusters hold the same "
                            + (outcome.keysOnly() || outcome.usersChanged() ? "keys" : "data") + " at revision "
                            + outcome.revision() + " (" + outcome.followed() + " revisions copied, " + outcome.leases()
                            + " leases)");
            console()
                    .line((outcome.keysOnly() ? "no key" : "nothing") + " was written to the old one for "
                            + GoDuration.format(quiet)
                            + "; point its clients to the new one now"
                            + (outcome.leases() == 0 || holdLeases.isZero()
                                    ? ""
                                    : "; lease holders must switch within " + GoDuration.format(holdLeases)));
        }
    }
}
