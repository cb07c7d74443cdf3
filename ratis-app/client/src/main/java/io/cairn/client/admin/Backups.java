package io.cairn.client.admin;

import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.admin.NoteBackupRequest;
import io.cairn.api.admin.ReadEntriesRequest;
import io.cairn.api.admin.SaveBackupRequest;
import io.cairn.api.admin.SaveBackupResponse;
import io.cairn.api.channel.Endpoint;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Errors;
import io.cairn.common.DurableFiles;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Backups of the cluster's state in local directories. A saved backup is complete, durable, and matches the checksums
 * that the peer sent. Whether it opens and holds the same data as the peer is checked by {@code cairn backup verify}.
 */
public final class Backups {
    private final Calls calls;

    /** Not part of the API; use {@link io.cairn.client.CairnClient#backups()}. */
    public Backups(Calls calls) {
        this.calls = calls;
    }

    /**
     * A saved backup.
     *
     * @param directory the backup's directory
     * @param peer name of the source peer
     * @param revision store revision of the backup
     * @param files number of files
     * @param bytes total size of all files
     * @param receivedFiles number of files the peer sent; the rest are shared with earlier backups
     * @param receivedBytes total size of the files the peer sent
     */
    public record BackupSaved(
            Path directory, String peer, long revision, int files, long bytes, int receivedFiles, long receivedBytes) {}

    /** Reports progress. Called on the caller's thread for every piece received, so it must be quick. */
    @FunctionalInterface
    public interface Progress {
        /**
         * Reports the amount received.
         *
         * @param received bytes so far
         * @param toReceive total bytes, not counting files shared with earlier backups
         */
        void update(long received, long toReceive);
    }

    /**
     * Saves the state of the peer at {@code endpoint} to a new directory in {@code root}, named after revision and
     * time. Blocks until it is done. Files that an earlier backup in {@code root} already has are hard-linked instead
     * of sent. A backup that fails or is interrupted by the end of the process is deleted.
     *
     * @param root the parent directory of the backups; created if missing, and must be on a single file system
     * @throws IOException if the files cannot be written
     * @throws CairnException if the peer fails or exceeds the timeout
     */
    public BackupSaved save(String endpoint, Path root, Duration timeout, Progress progress) throws IOException {
        BackupRoot backupRoot = BackupRoot.open(root);
        ReusableFiles earlier = ReusableFiles.in(backupRoot.path());
        long deadline = System.nanoTime() + timeout.toNanos();
        while (true) {
            try {
                return save(Endpoint.parse(endpoint), backupRoot, earlier, deadline, progress);
            } catch (ReusableFiles.DamagedFilesException damaged) {
                // Each retry offers fewer files, so the loop terminates.
                damaged.files().forEach(earlier::forget);
            }
        }
    }

    /** Deletes a backup, or anything else at {@code path}. A partly deleted backup is never visible at that path. */
    public static void delete(Path path) throws IOException {
        if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            Path gone = path.resolveSibling(".deleting-" + path.getFileName() + "-" + System.nanoTime());
            DurableFiles.rename(path, gone);
            DurableFiles.delete(gone);
        }
    }

    /**
     * Records the time of the latest good backup and the backup interval in the cluster, so that every peer can report
     * the backup's age. Blocks and fails like {@link io.cairn.client.Kv}.
     *
     * @param lastSuccess time of the latest good backup; empty keeps the previous value
     * @param interval the backup interval; zero if backups are no longer scheduled
     */
    public void recordSchedule(Optional<Instant> lastSuccess, Duration interval) {
        recordSchedule(lastSuccess, interval, false);
    }

    /**
     * Like {@link #recordSchedule(Optional, Duration)}.
     *
     * @param continuous whether the Raft log is archived too
     */
    public void recordSchedule(Optional<Instant> lastSuccess, Duration interval, boolean continuous) {
        NoteBackupRequest request = NoteBackupRequest.newBuilder()
                .setContinuous(continuous)
                .setGoodMs(lastSuccess.map(Instant::toEpochMilli).orElse(0L))
                .setIntervalMs(interval.toMillis())
                .build();
        Calls.await(calls.write(AdminGrpc.getNoteBackupMethod(), request, Function.identity()));
    }

    /**
     * Reads about 1 MiB of committed Raft log entries from the peer at {@code endpoint}, which must reach a majority.
     * Blocks.
     *
     * @param clusterId the expected cluster ID; a peer of another cluster returns no entries
     * @param firstIndex the index of the first entry to read, at least 1; if that entry was purged, the result starts
     *     at the oldest remaining entry
     * @param archivedAge the time since the caller's archive last held all acknowledged writes, which the peer reports
     *     in its status
     * @return a serialized {@code CommittedEntries} of admin.proto
     * @throws CairnException if the peer fails or exceeds the timeout
     */
    public byte[] readEntries(
            String endpoint, long clusterId, long firstIndex, Optional<Duration> archivedAge, Duration timeout) {
        ReadEntriesRequest.Builder request =
                ReadEntriesRequest.newBuilder().setClusterId(clusterId).setFirstIndex(firstIndex);
        archivedAge.ifPresent(age -> request.setArchivedAgeMs(age.toMillis()));
        calls.connections().reconnect();
        return Calls.await(calls.at(
                endpoint,
                AdminGrpc.getReadEntriesMethod(),
                request.build(),
                false,
                timeout,
                response -> response.getEntries().toByteArray()));
    }

    private BackupSaved save(
            Endpoint endpoint, BackupRoot root, ReusableFiles earlier, long deadline, Progress progress)
            throws IOException, ReusableFiles.DamagedFilesException {
        SaveBackupRequest request =
                SaveBackupRequest.newBuilder().addAllHave(earlier.files()).build();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        Context.CancellableContext context = Context.current().withCancellation();
        Context before = context.attach();
        try (BackupWriter writer = new BackupWriter(root, earlier, progress)) {
            Iterator<SaveBackupResponse> parts = ClientCalls.blockingServerStreamingCall(
                    calls.connections().to(endpoint), AdminGrpc.getSaveBackupMethod(), options, request);
            while (parts.hasNext()) {
                writer.take(parts.next());
            }
            return writer.finish();
        } catch (StatusRuntimeException e) {
            throw Errors.of(e.getStatus(), e.getStatus().getCode() != Status.Code.UNAVAILABLE, false, endpoint.text());
        } catch (BackupWriter.BrokenStreamException e) {
            throw new CairnException(Kind.CORRUPT, Applied.NO, endpoint.text() + ": " + e.getMessage(), e);
        } finally {
            context.detach(before);
            context.cancel(null);
        }
    }
}
