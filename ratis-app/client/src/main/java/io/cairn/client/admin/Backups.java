package io.cairn.client.admin;

import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.admin.BackupScheduleStatus;
import io.cairn.api.admin.DescribeOverdueRequest;
import io.cairn.api.admin.NoteBackupRequest;
import io.cairn.api.admin.PeerStatusRequest;
import io.cairn.api.admin.ReadEntriesRequest;
import io.cairn.api.admin.ReleaseOverdueRequest;
import io.cairn.api.admin.SaveBackupRequest;
import io.cairn.api.admin.SaveBackupResponse;
import io.cairn.api.channel.Endpoint;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Errors;
import io.cairn.client.internal.Failover;
import io.cairn.common.DurableFiles;
import io.cairn.common.Preview;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Backups of the cluster's state in local directories. A saved backup is complete, durable, and matches the checksums
 * that the peer sent. Whether it opens and holds the same data as the peer is checked by {@code cairn backup verify}.
 */
public final class Backups {
    private static final Pattern UNNAMED = Pattern.compile("unnamed-([0-9a-f]{1,16})");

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
     * @throws CairnException if the peer fails or exceeds the timeout, or cannot confirm that it has every write that was acknowledged before this call
     */
    public BackupSaved save(String endpoint, Path root, Duration timeout, Progress progress) throws IOException {
        return save(endpoint, root, timeout, progress, false);
    }

    /** Like {@link #save}, but takes whatever the peer has, even without a majority. The backup is labelled as stale. */
    @Preview
    public BackupSaved saveStale(String endpoint, Path root, Duration timeout, Progress progress) throws IOException {
        return save(endpoint, root, timeout, progress, true);
    }

    private BackupSaved save(String endpoint, Path root, Duration timeout, Progress progress, boolean stale)
            throws IOException {
        BackupRoot backupRoot = BackupRoot.open(root);
        ReusableFiles earlier = ReusableFiles.in(backupRoot.path());
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean reauthenticated = false;
        while (true) {
            try {
                return save(Endpoint.parse(endpoint), backupRoot, earlier, deadline, progress, stale);
            } catch (StatusRuntimeException e) {
                Status status = e.getStatus();
                // The token of a client that saves a backup every few hours has usually expired.
                if (reauthenticated || !calls.connections().mayReauthenticate(status)) {
                    throw Errors.of(
                            status,
                            status.getCode() != Status.Code.UNAVAILABLE,
                            false,
                            Endpoint.parse(endpoint).text());
                }
                reauthenticated = true;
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
     * What a restored cluster holds back until {@link #releaseOverdue}.
     *
     * @param holdsExpiry whether retention by age waits
     * @param holdsTimers whether the state machine's timers wait
     * @param logs the logs with records that would expire at once
     * @param records the number of those records
     * @param timers the timers that would fire at once
     * @param names up to ten of those logs, longest overdue first
     */
    public record Overdue(
            boolean holdsExpiry, boolean holdsTimers, long logs, long records, long timers, List<String> names) {
        public Overdue {
            names = List.copyOf(names);
        }

        /** Describes the numbers for an operator. */
        public String describe() {
            String examples = names.isEmpty()
                    ? ""
                    : (names.size() < logs ? ", among them " : ", namely ") + String.join(" ", names);
            return "records past their retention by age: " + records + " (logs: " + logs + examples
                    + "); timers that are due: " + timers;
        }
    }

    /** Blocks and fails like {@link io.cairn.client.Kv}. */
    public Overdue overdue() {
        return Calls.await(calls.read(
                AdminGrpc.getDescribeOverdueMethod(),
                DescribeOverdueRequest.getDefaultInstance(),
                wire -> new Overdue(
                        wire.getHoldsExpiry(),
                        wire.getHoldsTimers(),
                        wire.getLogs(),
                        wire.getRecords(),
                        wire.getTimers(),
                        wire.getNamesList())));
    }

    /** Lets records expire and timers fire again after a restore. Idempotent; blocks and fails like {@link io.cairn.client.Kv}. */
    public void releaseOverdue() {
        Calls.await(calls.anywhere(
                AdminGrpc.getReleaseOverdueMethod(),
                ReleaseOverdueRequest.getDefaultInstance(),
                Metadata::new,
                Failover.Effect.NONE,
                calls.requestTimeout()));
    }

    /**
     * Records the time of a schedule's latest good backup and its interval in the cluster, so that every peer can report the
     * backup's age. Blocks and fails like {@link io.cairn.client.Kv}.
     *
     * @param location the name of the schedule; usually the absolute path or the URL that it saves to
     * @param lastSuccess time of the latest good backup; empty keeps the previous value
     * @param interval the backup interval; zero to end this schedule, which fails with {@code NOT_FOUND} if there is none of that name
     * @param continuous whether the Raft log is archived too
     */
    public void recordSchedule(String location, Optional<Instant> lastSuccess, Duration interval, boolean continuous) {
        note(NoteBackupRequest.newBuilder()
                .setSchedule(scheduleId(location))
                .setName(location)
                .setContinuous(continuous)
                .setGoodMs(lastSuccess.map(Instant::toEpochMilli).orElse(0L))
                .setIntervalMs(interval.toMillis()));
    }

    /** Records that all schedules have ended. One that still runs reports again with its next backup. */
    public void endSchedules() {
        note(NoteBackupRequest.newBuilder());
    }

    private void note(NoteBackupRequest.Builder request) {
        Calls.await(calls.write(AdminGrpc.getNoteBackupMethod(), request.build(), Function.identity()));
    }

    /**
     * A backup schedule, as one peer knows it.
     *
     * @param name as in {@link #recordSchedule}; "unnamed-" and a number until the schedule has reported at cluster version 7
     * @param backupAge the age of its newest good backup; empty if it has none
     * @param archiveAge the time since its archive last held all acknowledged writes; empty if the peer has had no report since it started
     */
    @Preview
    public record Schedule(
            String name,
            Duration interval,
            Optional<Duration> backupAge,
            boolean continuous,
            Optional<Duration> archiveAge) {
        private static Schedule of(BackupScheduleStatus wire) {
            return new Schedule(
                    wire.getName(),
                    Duration.ofMillis(wire.getIntervalMs()),
                    known(wire.getAgeMs()),
                    wire.getContinuous(),
                    known(wire.getArchiveAgeMs()));
        }

        private static Optional<Duration> known(long millis) {
            return millis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
        }

        /** Whether this is the schedule that was recorded under the given name, even if the cluster does not know its name. */
        public boolean isNamed(String other) {
            return scheduleId(name) == scheduleId(other);
        }
    }

    /** Lists the schedules that have not been ended, whether or not they still run. Blocks and fails like {@link io.cairn.client.Kv}. */
    @Preview
    public List<Schedule> schedules() {
        return Calls.await(calls.read(
                AdminGrpc.getStatusMethod(),
                PeerStatusRequest.getDefaultInstance(),
                status -> status.getBackupSchedulesList().stream()
                        .map(Schedule::of)
                        .toList()));
    }

    private static long scheduleId(String location) {
        Matcher unnamed = UNNAMED.matcher(location);
        if (unnamed.matches()) {
            return HexFormat.fromHexDigitsToLong(unnamed.group(1));
        }
        return UUID.nameUUIDFromBytes(location.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    }

    /**
     * How far an archive is behind.
     *
     * @param location as in {@link #recordSchedule}
     * @param age the time since it last held all acknowledged writes
     */
    public record Archived(String location, Duration age) {}

    /**
     * Reads about 1 MiB of committed Raft log entries from the peer at {@code endpoint}, which must reach a majority.
     * Blocks.
     *
     * @param clusterId the expected cluster ID; a peer of another cluster returns no entries
     * @param firstIndex the index of the first entry to read, at least 1; if that entry was purged, the result starts
     *     at the oldest remaining entry
     * @param archived what the peer reports in its status
     * @return a serialized {@code CommittedEntries} of admin.proto
     * @throws CairnException if the peer fails or exceeds the timeout
     */
    public byte[] readEntries(
            String endpoint, long clusterId, long firstIndex, Optional<Archived> archived, Duration timeout) {
        ReadEntriesRequest.Builder request =
                ReadEntriesRequest.newBuilder().setClusterId(clusterId).setFirstIndex(firstIndex);
        archived.ifPresent(archive -> request.setSchedule(scheduleId(archive.location()))
                .setArchivedAgeMs(archive.age().toMillis()));
        return readEntries(endpoint, request, timeout);
    }

    /**
     * What a continuous backup reports with each read.
     *
     * @param schedule its name, as in {@link #recordSchedule}
     * @param index the last entry that it has stored; the cluster keeps the later ones for it
     * @param age the time since it last held all acknowledged writes; empty if that is not known
     */
    @Preview
    public record ArchiveReport(String schedule, long index, Optional<Duration> age) {}

    /** Like {@link #readEntries}, for a continuous backup, which may have read further than it has stored. */
    @Preview
    public byte[] readEntriesToArchive(
            String endpoint, long clusterId, long firstIndex, ArchiveReport report, Duration timeout) {
        ReadEntriesRequest.Builder request = ReadEntriesRequest.newBuilder()
                .setClusterId(clusterId)
                .setFirstIndex(firstIndex)
                .setSchedule(scheduleId(report.schedule()))
                .setArchivedIndex(report.index());
        report.age().ifPresent(age -> request.setArchivedAgeMs(age.toMillis()));
        return readEntries(endpoint, request, timeout);
    }

    private byte[] readEntries(String endpoint, ReadEntriesRequest.Builder request, Duration timeout) {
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
            Endpoint endpoint, BackupRoot root, ReusableFiles earlier, long deadline, Progress progress, boolean stale)
            throws IOException, ReusableFiles.DamagedFilesException {
        SaveBackupRequest request = SaveBackupRequest.newBuilder()
                .addAllHave(earlier.files())
                .setStale(stale)
                .build();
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
        } catch (BackupWriter.BrokenStreamException e) {
            throw new CairnException(Kind.CORRUPT, Applied.NO, endpoint.text() + ": " + e.getMessage(), e);
        } finally {
            context.detach(before);
            context.cancel(null);
        }
    }
}
