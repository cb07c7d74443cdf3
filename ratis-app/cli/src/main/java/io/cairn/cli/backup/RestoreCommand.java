package io.cairn.cli.backup;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.StoreProcess;
import io.cairn.cli.command.StoreReport;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Moment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {
            "Creates the data directories of a new cluster from a backup and the shipped log",
            "Restores the latest state in a location, a single backup as it is, or the state at --at. For one member,"
                    + " use --name and --data-dir; for all members, --all."
        })
final class RestoreCommand extends CliCommand {
    @Parameters(paramLabel = "BACKUP", description = BackupCommand.SOURCE)
    private String source = "";

    @Option(
            names = "--at",
            paramLabel = "MOMENT",
            description = "a moment in one of the ranges that backup list prints: " + Moment.FORMS)
    private @Nullable Moment at;

    @Mixin
    private final BackupStaging staging = new BackupStaging();

    @Mixin
    private final NewClusterOptions cluster = new NewClusterOptions();

    @Mixin
    private final MachineOptions machine = new MachineOptions();

    @Option(
            names = "--skip-hash-check",
            description = "accept a file without a trailing SHA-256, such as member/snap/db of a stopped etcd,"
                    + " or a replay whose result differs from the peer's")
    private boolean skipHashCheck;

    @Override
    protected int run() throws IOException {
        List<String> newCluster = cluster.args();
        Optional<BackupAddress> address = BackupAddress.parse(source);
        if (address.isPresent()) {
            try (BackupStore store = BackupStore.open(address.get().location())) {
                restore(store, address.get(), newCluster);
            }
        } else if (at == null) {
            restore(source, 0, newCluster);
        } else {
            throw badArguments("--at needs a location with backups, and " + source + " is none");
        }
        return ExitCode.OK;
    }

    private void restore(BackupStore store, BackupAddress address, List<String> newCluster) throws IOException {
        if (at instanceof Moment.Time time && time.assumedZone().isPresent()) {
            console().error("--at is " + time.describe());
        }
        RestorePlanner planner = RestorePlanner.of(store, address);
        if (at == null && address.backup().isPresent()) {
            planner.logLeftOut().ifPresent(line -> console().error("warning: " + line));
            restore(source, planner.highestShippedRevision(), newCluster);
            return;
        }
        RestorePlan plan = at == null ? planner.latest() : planner.at(at);
        String backup = address.of(plan.backup());
        if (plan.files().isEmpty()) {
            restore(backup, planner.highestShippedRevision(), newCluster);
        } else {
            replay(
                    backup,
                    new LogFeed(store.log(plan.clusterId()), plan),
                    planner.highestShippedRevision(),
                    newCluster);
        }
    }

    private void restore(String backup, long shippedRevision, List<String> newCluster) throws IOException {
        List<StoreReport> members = staging.local(backup, found -> {
            say("restoring " + found.path().getFileName());
            return StoreProcess.restore(
                    console(), found.path(), !skipHashCheck, withHighest(newCluster, found, shippedRevision));
        });
        output(NewClusterOptions.json(members), NewClusterOptions.table(members));
    }

    private void replay(String backup, LogFeed log, long shippedRevision, List<String> newCluster) throws IOException {
        List<StoreReport> done = staging.local(backup, found -> {
            say("restoring " + found.path().getFileName() + " and the shipped log after it");
            List<String> args = new ArrayList<>(List.of("replay", "--path=" + found.path()));
            args.add("--check-hash=" + !skipHashCheck);
            args.add("--files=" + log.plan().files().size());
            args.addAll(until());
            args.addAll(machine.args());
            args.addAll(withHighest(newCluster, found, shippedRevision));
            return StoreProcess.run(console(), args, log);
        });
        StoreReport reached = done.get(0);
        List<StoreReport> members = done.subList(1, done.size());
        say("replayed the log of cluster " + Long.toHexString(log.plan().clusterId()) + " up to revision "
                + reached.text("revision") + " at " + reached.time("time"));
        List<Json> json = NewClusterOptions.json(members).stream()
                .map(member -> member.put("source_time", reached.time("time")))
                .toList();
        output(json, NewClusterOptions.table(members));
    }

    private List<String> until() {
        if (at instanceof Moment.Time time) {
            return List.of("--until-millis=" + time.instant().toEpochMilli());
        }
        return at instanceof Moment.Revision last ? List.of("--until-revision=" + last.revision()) : List.of();
    }

    private static List<String> withHighest(List<String> newCluster, RestoreSource found, long shippedRevision) {
        List<String> args = new ArrayList<>(newCluster);
        args.add("--highest=" + Math.max(found.highestRevision(), shippedRevision));
        return args;
    }

    private void say(String line) {
        if (!wantsJson()) {
            console().line(line);
        }
    }
}
