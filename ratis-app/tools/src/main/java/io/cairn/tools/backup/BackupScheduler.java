package io.cairn.tools.backup;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.admin.Backups;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.S3Address;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Saves verified backups of a cluster on a schedule, and deletes old ones once a newer good one exists. One thread runs it.
 *
 * @param location a directory or {@code s3://BUCKET/PREFIX}; only backups of this cluster are deleted there
 * @param saved receives each new backup
 */
public record BackupScheduler(
        BackupSaver saver, String location, BackupSchedule schedule, Consumer<BackupSaver.Result> saved) {
    /** Saves a backup if one is due now or soon, and retries transient failures for a minute. */
    public void runOnce() throws IOException, InterruptedException {
        try (BackupStore target = saver.staging().open(location)) {
            loop(target, BackupLoop.Archiving.NONE, false).once();
        }
    }

    /** Runs until the thread is interrupted, and retries after failures. */
    public void run() throws IOException, InterruptedException {
        try (BackupStore target = saver.staging().open(location)) {
            loop(target, BackupLoop.Archiving.NONE, false).run();
        }
    }

    /**
     * Like {@link #run}, and also archives the Raft log, so that any moment since the oldest backup can be restored.
     *
     * @param reader a separate client for reading Raft entries, so that they do not queue behind a backup transfer
     */
    public void runContinuously(CairnClient reader) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("backup-schedule"));
        try (BackupStore target = saver.staging().open(location);
                BackupStore store = BackupStore.open(location)) {
            Archiver archiver = new Archiver(
                    new PeerEntries(
                            reader.endpoints(),
                            (endpoint, cluster, first, age, timeout) -> reader.backups()
                                    .readEntries(
                                            endpoint,
                                            cluster,
                                            first,
                                            age.map(since -> new Backups.Archived(identity(location), since)),
                                            timeout)),
                    store,
                    Clock.SYSTEM,
                    saver.listener()::info);
            CompletionService<Boolean> running = new ExecutorCompletionService<>(threads);
            BackupLoop backups = loop(target, archiver, true);
            running.submit(() -> {
                archiver.run();
                return true;
            });
            running.submit(() -> {
                backups.run();
                return true;
            });
            running.take().get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            threads.shutdownNow();
        }
    }

    /** The name by which the cluster knows the schedule that saves to this location, however that is spelled. */
    public static String identity(String location) {
        return S3Address.is(location)
                ? S3Address.parse(location).toString()
                : Path.of(location).toAbsolutePath().normalize().toString();
    }

    private BackupLoop loop(BackupStore target, BackupLoop.Archiving archiving, boolean continuous) throws IOException {
        BackupSaver.requireRocksDb();
        return new BackupLoop(
                schedule,
                target,
                new LiveCluster(saver, saved, identity(location), continuous),
                archiving,
                Clock.SYSTEM,
                saver.listener()::info);
    }

    private record LiveCluster(
            BackupSaver saver, Consumer<BackupSaver.Result> saved, String location, boolean continuous)
            implements BackupLoop.Cluster {
        @Override
        public long id() {
            return saver.client().status().peer(healthyEndpoint()).clusterId();
        }

        /**
         * Returns the first endpoint that serves a linearizable read. A partitioned peer would save stale data under a
         * new timestamp.
         */
        private String healthyEndpoint() {
            List<String> endpoints = saver.client().endpoints();
            for (int i = 0; ; i++) {
                try {
                    saver.client().status().health(endpoints.get(i));
                    return endpoints.get(i);
                } catch (CairnException e) {
                    if (i == endpoints.size() - 1) {
                        throw e;
                    }
                }
            }
        }

        @Override
        public String backUp(BackupStore target) throws IOException {
            BackupSaver.Result result = saver.save(healthyEndpoint(), target);
            saved.accept(result);
            return result.name();
        }

        @Override
        public void recordSchedule(Optional<Instant> good, Duration interval) {
            saver.client().backups().recordSchedule(location, good, interval, continuous);
        }
    }
}
