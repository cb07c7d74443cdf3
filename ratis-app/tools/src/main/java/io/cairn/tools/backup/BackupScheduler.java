package io.cairn.tools.backup;

import io.cairn.client.CairnClient;
import io.cairn.client.admin.Backups;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.S3Address;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Saves verified backups of a cluster on a schedule, and deletes old ones once a newer good one exists. One thread runs
 * it.
 *
 * @param location a directory or {@code s3://BUCKET/PREFIX}; only backups of this cluster are deleted there
 * @param name the name under which the cluster tracks the health of this schedule
 * @param saved receives each new backup
 */
public record BackupScheduler(
        BackupSaver saver, String location, String name, BackupSchedule schedule, Consumer<BackupSaver.Result> saved) {
    /** Creates a scheduler that is named after its location. */
    public BackupScheduler(
            BackupSaver saver, String location, BackupSchedule schedule, Consumer<BackupSaver.Result> saved) {
        this(saver, location, identity(location), schedule, saved);
    }

    /** Saves a backup if one is due now or soon, and retries transient failures for a minute. */
    public void runOnce() throws IOException, InterruptedException {
        try (BackupStore target = saver.staging().open(location)) {
            loop(target, reportedName(), BackupLoop.Archiving.NONE, false).once();
        }
    }

    /** Runs until the thread is interrupted, and retries after failures. */
    public void run() throws IOException, InterruptedException {
        try (BackupStore target = saver.staging().open(location)) {
            loop(target, reportedName(), BackupLoop.Archiving.NONE, false).run();
        }
    }

    /**
     * Like {@link #run}, and also archives the Raft log, so that any point in time since the oldest backup can be
     * restored.
     *
     * @param reader a separate client for reading Raft entries, so that they do not queue behind a backup transfer
     */
    public void runContinuously(CairnClient reader) throws IOException, InterruptedException {
        ExecutorService threads = Executors.newCachedThreadPool(DaemonThreads.named("backup-schedule"));
        try (BackupStore target = saver.staging().open(location);
                BackupStore store = BackupStore.open(location)) {
            ScheduleName reported = reportedName();
            Archiver archiver = new Archiver(
                    new PeerEntries(
                            reader.endpoints(),
                            (endpoint, cluster, first, progress, timeout) -> reader.backups()
                                    .readEntriesToArchive(
                                            endpoint,
                                            cluster,
                                            first,
                                            new Backups.ArchiveReport(reported.get(), progress.index(), progress.age()),
                                            timeout)),
                    store,
                    Clock.SYSTEM,
                    saver.listener()::info);
            CompletionService<Boolean> running = new ExecutorCompletionService<>(threads);
            BackupLoop backups = loop(target, reported, archiver, true);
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

    /**
     * Returns the default name of the schedule that saves to this location. Equivalent spellings of a location get the
     * same name.
     */
    public static String identity(String location) {
        return S3Address.is(location)
                ? S3Address.parse(location).toString()
                : Path.of(location).toAbsolutePath().normalize().toString();
    }

    private ScheduleName reportedName() {
        return new ScheduleName(saver.client().backups(), name, name.equals(identity(location)));
    }

    private BackupLoop loop(
            BackupStore target, ScheduleName reported, BackupLoop.Archiving archiving, boolean continuous)
            throws IOException {
        BackupSaver.requireRocksDb();
        return new BackupLoop(
                schedule,
                target,
                new LiveCluster(saver, saved, reported, continuous),
                archiving,
                Clock.SYSTEM,
                saver.listener()::info);
    }

    private record LiveCluster(
            BackupSaver saver, Consumer<BackupSaver.Result> saved, ScheduleName name, boolean continuous)
            implements BackupLoop.Cluster {
        @Override
        public long id() {
            return saver.client().status().peer(saver.currentEndpoint()).clusterId();
        }

        @Override
        public String backUp(BackupStore target) throws IOException {
            BackupSaver.Result result = saver.saveScheduled(target);
            saved.accept(result);
            return result.name();
        }

        @Override
        public void recordSchedule(Optional<Instant> good, Duration interval) {
            saver.client().backups().recordSchedule(name.get(), good, interval, continuous);
        }

        @Override
        public Optional<Instant> lastUnderDefaultName() {
            return name.lastUnderDefault();
        }

        @Override
        public String takeOwnName() {
            return name.addHost();
        }
    }
}
