package io.cairn.cli.logs;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Peers;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.ProgressLine;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Snapshots;
import io.cairn.tools.storage.BackupStore;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "purge",
        description = {
            "Clears redacted, trimmed and deleted data from the disks of all peers",
            "",
            "One peer after the other rewrites its store, takes a snapshot, and deletes its older snapshots and its Raft"
                    + " log. The cluster keeps serving. The command fails unless every disk is clear, and reports the backups that may still have the data.",
            "",
            "Example:",
            "  cairn log purge --backups=s3://bucket/cairn"
        })
final class PurgeCommand extends ClientCommand {
    /** The default timeout for one peer, in which a disk can rewrite several terabytes. */
    private static final Duration TIMEOUT = Duration.ofHours(24);

    /** The cluster does not remember its former members. */
    private static final String UNCHECKED = "the data directories of removed members, and the peers' log files";

    @Option(
            names = "--backups",
            paramLabel = "TARGET",
            description = "list the backups in this directory or bucket that may still have the data. Repeatable")
    private List<String> targets = new ArrayList<>();

    @Override
    protected int run(CairnClient client) throws IOException, InterruptedException {
        List<Json> results = new ArrayList<>();
        long index = 0;
        boolean clear = true;
        for (Peers.Peer peer : Peers.all(client)) {
            Snapshots.Purge purge = purge(client, peer);
            index = Math.max(index, purge.index());
            clear &= purge.remains().isEmpty();
            results.add(new Json().put("name", peer.label()).put("remains", purge.remains()));
            if (!wantsJson()) {
                console()
                        .line(peer.label()
                                + (purge.remains().isEmpty()
                                        ? ": clear"
                                        : ": NOT clear: " + String.join("; ", purge.remains())));
                console().deliver();
            }
        }
        report(results, backupsBefore(clear ? index : Long.MAX_VALUE), schedules(client));
        return clear ? ExitCode.OK : ExitCode.ERROR;
    }

    private Snapshots.Purge purge(CairnClient client, Peers.Peer peer) throws InterruptedException {
        if (peer.endpoint().isEmpty()) {
            return new Snapshots.Purge(
                    0,
                    List.of(
                            peer.started()
                                    ? "it has no client port; " + Peers.CLIENT_PORT_ADVICE
                                    : "it was not checked, and may have a part of a snapshot; start it, or remove it and delete its data directory"));
        }
        CompletableFuture<Peers.Response<Snapshots.Purge>> call = Peers.start(
                peer.endpoint(),
                endpoint -> client.snapshots().async().purge(endpoint, globals().commandTimeoutOr(TIMEOUT)));
        ProgressLine progress = new ProgressLine(console(), Duration.ofSeconds(1));
        CountDownLatch done = new CountDownLatch(1);
        call.whenComplete((response, failure) -> done.countDown());
        Instant began = Instant.now();
        while (!done.await(1, TimeUnit.SECONDS)) {
            progress.update(() -> peer.label() + ": purging for "
                    + Duration.between(began, Instant.now()).toSeconds() + " s");
        }
        progress.end();
        return call.join().either(purge -> purge, error -> new Snapshots.Purge(0, List.of(error)));
    }

    private List<String> backupsBefore(long index) throws IOException {
        List<String> older = new ArrayList<>();
        for (String target : targets) {
            try (BackupStore store = BackupStore.open(target)) {
                store.list().stream()
                        .filter(backup -> backup.index() < index)
                        .forEach(backup -> older.add(backup.name() + " in " + target));
            }
        }
        return older;
    }

    private static List<String> schedules(CairnClient client) {
        return client.backups().schedules().stream()
                .map(schedule -> schedule.name())
                .toList();
    }

    private void report(List<Json> peers, List<String> backups, List<String> schedules) {
        output(
                () -> new Json()
                        .put("peers", peers)
                        .put("backups", backups)
                        .put("schedules", schedules)
                        .put("unchecked", UNCHECKED),
                () -> {
                    console().line("Not checked: " + UNCHECKED);
                    backups.forEach(backup -> console()
                            .line("may still have the data: the backup " + backup
                                    + ", and the entries that were archived after it"));
                    if (targets.isEmpty()) {
                        console()
                                .line(
                                        "Every backup that was saved before now may still have the data. To list them, add --backups=TARGET");
                        schedules.forEach(schedule -> console().line("backup schedule: " + schedule));
                    } else if (backups.isEmpty()) {
                        console().line("No backup in " + String.join(" or ", targets) + " is older than the purge");
                    }
                });
    }
}
