package io.cairn.cli.backup;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.PeerStatus;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "schedule",
        description = {
            "Saves verified backups periodically and deletes old ones",
            "Runs until it is stopped, and retries after failures. Deletes a backup only once a newer one exists.",
            "Every peer reports the age of the last good backup: see cairn doctor and the metric"
                    + " cairn_backup_age_seconds."
        })
final class BackupScheduleCommand extends ClientCommand {
    @Parameters(
            paramLabel = "TARGET",
            description = BackupCommand.TARGET + "; only backups of this cluster are deleted there")
    private String target = "";

    @Option(names = "--every", paramLabel = "DURATION", description = "backup interval; default: 6h")
    private Duration every = Duration.ofHours(6);

    @Option(
            names = "--keep-hourly",
            paramLabel = "N",
            description = "keep the last backup of each of the last N hours that have one; default: 24")
    private int hourly = 24;

    @Option(names = "--keep-daily", paramLabel = "N", description = "likewise for days; default: 7")
    private int daily = 7;

    @Option(names = "--keep-weekly", paramLabel = "N", description = "likewise for weeks; default: 4")
    private int weekly = 4;

    @Option(
            names = "--once",
            description =
                    "save a backup if one is due, then exit; for a cron job that runs at least as often as --every")
    private boolean once;

    @Option(
            names = "--continuous",
            description = "also ship the log every 2s, so that any moment since the oldest backup can be restored")
    private boolean continuous;

    @Option(names = "--timeout", paramLabel = "DURATION", description = "timeout for each transfer; default: 1h")
    private Duration timeout = Duration.ofHours(1);

    @Mixin
    private final BackupStaging staging = new BackupStaging();

    @Override
    protected void check() {
        schedule();
        if (once && continuous) {
            throw badArguments("--continuous runs until it is stopped, so it cannot go with --once");
        }
    }

    private BackupSchedule schedule() {
        try {
            return new BackupSchedule(every, new RetentionRule(hourly, daily, weekly));
        } catch (IllegalArgumentException e) {
            throw badArguments(e);
        }
    }

    @Override
    protected CairnClient connect() {
        return globals().connectUnattended();
    }

    @Override
    protected int run(CairnClient client) throws IOException, InterruptedException {
        try (BackupTarget opened = staging.open(target)) {
            if (continuous) {
                runWithShipper(client, opened);
            } else if (once) {
                loop(client, opened, BackupLoop.Shipping.NONE).once();
            } else {
                loop(client, opened, BackupLoop.Shipping.NONE).run();
            }
            return ExitCode.OK;
        }
    }

    private BackupLoop loop(CairnClient client, BackupTarget opened, BackupLoop.Shipping shipping) {
        return new BackupLoop(schedule(), opened, new LiveCluster(client), shipping, Clock.SYSTEM, this::log);
    }

    /** The log is shipped while a backup is saved. If either thread ends, so does the command. */
    private void runWithShipper(CairnClient client, BackupTarget opened) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("backup-schedule"));
        // A connection of its own, where entries do not wait behind a backup.
        try (CairnClient reader = connect();
                BackupStore store = BackupStore.open(target)) {
            LogShipper shipper = new LogShipper(
                    new PeerEntries(reader.endpoints(), reader.backups()::readEntries), store, Clock.SYSTEM, this::log);
            CompletionService<Boolean> running = new ExecutorCompletionService<>(threads);
            running.submit(() -> {
                shipper.run();
                return true;
            });
            running.submit(() -> {
                loop(client, opened, shipper).run();
                return true;
            });
            running.take().get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    /** With JSON, standard output has nothing but the backups that were made. */
    private synchronized void log(String line) {
        if (wantsJson()) {
            console().error(line);
        } else {
            console().line(line);
        }
        console().flush();
    }

    private final class LiveCluster implements BackupLoop.Cluster {
        private final CairnClient client;

        private LiveCluster(CairnClient client) {
            this.client = client;
        }

        @Override
        public long id() {
            return client.status().peer(healthyEndpoint()).clusterId();
        }

        /**
         * The first that serves a linearizable read: a partitioned peer would save stale data under a new timestamp.
         */
        private String healthyEndpoint() {
            List<String> endpoints = client.endpoints();
            for (int i = 0; ; i++) {
                try {
                    client.status().health(endpoints.get(i));
                    return endpoints.get(i);
                } catch (CairnException e) {
                    if (i == endpoints.size() - 1) {
                        throw e;
                    }
                }
            }
        }

        @Override
        public String backUp(BackupTarget target) throws IOException {
            String endpoint = healthyEndpoint();
            PeerStatus status = client.status().peer(endpoint);
            Peer peer = new Peer(status.name(), status.id(), endpoint);
            BackupSaver.Result result = new BackupSaver(client, console(), timeout).save(peer, target);
            if (wantsJson()) {
                print(result.json());
                console().flush();
            } else {
                result.describe(BackupScheduleCommand.this::log);
            }
            return result.name();
        }

        @Override
        public void recordSchedule(Optional<Instant> good, Duration interval) {
            client.backups().recordSchedule(good, interval, continuous);
        }
    }
}
