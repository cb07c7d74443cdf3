package io.cairn.client.admin;

import io.cairn.api.admin.AdminGrpc;
import io.cairn.api.admin.BackupScheduleStatus;
import io.cairn.api.admin.DescribeOverdueRequest;
import io.cairn.api.admin.NoteBackupRequest;
import io.cairn.api.admin.PeerStatusRequest;
import io.cairn.api.admin.PeerStatusResponse;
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
import io.cairn.common.Version;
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
 * Saves backups of the cluster's state to local directories. A saved backup is complete and durable, and matches the
 * checksums that the peer sent. To check that a backup can be opened and contains the same data as the peer, run
 * {@code cairn backup verify}.
 *
 * <pre>{@code
 * Backups.BackupSaved saved = client.backups()
 *         .save("127.0.0.1:2379", Path.of("backups"), Duration.ofMinutes(10), (received, total) -> {});
 * System.out.println(saved.directory());
 * }</pre>
 */
public final class Backups {
    private static final Pattern UNNAMED = Pattern.compile("unnamed-([0-9a-f]{1,16})");

    private final Calls calls;

    /** Internal constructor that is not part of the API. Use {@link io.cairn.client.CairnClient#backups()}. */
    public Backups(Calls calls) {
        this.calls = calls;
    }

    /**
     * A saved backup.
     *
     * @param directory the backup's directory
     * @param peer the name of the source peer
     * @param revision the store revision of the backup
     * @param files the number of files
     * @param bytes the total size of all files
     * @param receivedFiles the number of files that the peer sent. The other files are shared with earlier backups.
     * @param receivedBytes the total size of the files that the peer sent
     */
    public record BackupSaved(
            Path directory, String peer, long revision, int files, long bytes, int receivedFiles, long receivedBytes) {}

    /**
     * A listener for the progress of a backup. It runs on the caller's thread for every chunk received, so it must
     * return quickly.
     */
    @FunctionalInterface
    public interface Progress {
        /**
         * Reports the amount received.
         *
         * @param received the number of bytes received so far
         * @param toReceive the total number of bytes to receive, not counting files shared with earlier backups
         */
        void update(long received, long toReceive);
    }

    /**
     * Saves the state of the peer at {@code endpoint} to a new directory in {@code root}, and blocks until the backup
     * is complete. The directory is named after the revision and the time. Files that an earlier backup in {@code root}
     * already contains are hard-linked instead of transferred. If the backup fails or the JVM shuts down, the partial
     * backup is deleted. A crash or SIGKILL leaves a directory whose name begins with {@code .saving-}. The
     * backup is labelled as manual, so {@code cairn backup schedule} never deletes it.
     *
     * @param root the parent directory of the backups. It is created if it is missing, and must be on a single file
     *     system.
     * @throws IOException if the files cannot be written
     * @throws CairnException if the peer fails, exceeds the timeout, or cannot confirm that it has every write that was
     *     acknowledged before this call
     */
    public BackupSaved save(String endpoint, Path root, Duration timeout, Progress progress) throws IOException {
        return save(endpoint, root, timeout, progress, Purpose.MANUAL);
    }

    /**
     * Like {@link #save}, but saves the peer's current state even if the peer cannot reach a majority. The backup is
     * labelled as stale.
     */
    @Preview
    public BackupSaved saveStale(String endpoint, Path root, Duration timeout, Progress progress) throws IOException {
        return save(endpoint, root, timeout, progress, Purpose.STALE);
    }

    /** Like {@link #save}, but the retention rule of {@code cairn backup schedule} may delete the backup. */
    @Preview
    public BackupSaved saveScheduled(String endpoint, Path root, Duration timeout, Progress progress)
            throws IOException {
        return save(endpoint, root, timeout, progress, Purpose.SCHEDULED);
    }

    private enum Purpose {
        MANUAL,
        STALE,
        SCHEDULED
    }

    private BackupSaved save(String endpoint, Path root, Duration timeout, Progress progress, Purpose purpose)
            throws IOException {
        BackupRoot backupRoot = BackupRoot.open(root);
        ReusableFiles earlier = ReusableFiles.in(backupRoot.path());
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean reauthenticated = false;
        while (true) {
            try {
                return save(Endpoint.parse(endpoint), backupRoot, earlier, deadline, progress, purpose);
            } catch (StatusRuntimeException e) {
                Status status = e.getStatus();
                // Log in again and retry once, because the token of a client that saves a backup every few hours has
                // usually expired.
                if (reauthenticated || !calls.connections().mayReauthenticate(status)) {
                    throw Errors.of(
                            status,
                            status.getCode() != Status.Code.UNAVAILABLE,
                            false,
                            Endpoint.parse(endpoint).text());
                }
                reauthenticated = true;
            } catch (ReusableFiles.CorruptFilesException corrupt) {
                // Each retry offers fewer files, so the loop terminates.
                corrupt.files().forEach(earlier::forget);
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
     * The overdue work that a restored cluster keeps paused until {@link #releaseOverdue} is called.
     *
     * @param holdsExpiry whether retention by age is paused
     * @param holdsTimers whether the state machine's timers are paused
     * @param logs the number of logs with records that would expire immediately
     * @param records the number of records that would expire immediately
     * @param timers the number of timers that would fire immediately
     * @param names the names of up to ten of the affected logs, longest overdue first
     */
    public record Overdue(
            boolean holdsExpiry, boolean holdsTimers, long logs, long records, long timers, List<String> names) {
        public Overdue {
            names = List.copyOf(names);
        }

        /** Returns a human-readable summary of the overdue records and timers. */
        public String describe() {
            String examples = names.isEmpty()
                    ? ""
                    : (names.size() < logs ? ", among them " : ", namely ") + String.join(" ", names);
            return "records past their retention by age: " + records + " (logs: " + logs + examples
                    + "); timers that are due: " + timers;
        }
    }

    /**
     * Returns the overdue records and timers that are paused after a restore. This method blocks and reports failures
     * as described in {@link io.cairn.client.Kv}.
     */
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

    /**
     * Resumes retention by age and timers after a restore, so that overdue records expire and overdue timers fire. It
     * fails with FAILED_PRECONDITION while there is an {@link #ignoredClock}. This
     * method is idempotent. It blocks and reports failures as described in {@link io.cairn.client.Kv}.
     */
    public void releaseOverdue() {
        release(false);
    }

    /** Like {@link #releaseOverdue}, but the cluster also adopts an {@link #ignoredClock}, which cannot be undone. */
    @Preview
    public void acceptClock() {
        release(true);
    }

    /**
     * A jump of the only voter's clock, which the cluster does not follow.
     *
     * @param clock the time that the clock shows
     * @param clusterTime the time of the last entry
     */
    @Preview
    public record IgnoredClock(Instant clock, Instant clusterTime) {}

    /** Returns the jump that pauses retention and timers, if there is one. Blocks like {@link #releaseOverdue}. */
    @Preview
    public Optional<IgnoredClock> ignoredClock() {
        return Optional.of(Calls.await(calls.anywhere(
                        AdminGrpc.getDescribeOverdueMethod(),
                        DescribeOverdueRequest.getDefaultInstance(),
                        Metadata::new,
                        Failover.Effect.NONE,
                        calls.requestTimeout())))
                .filter(wire -> wire.getIgnoredClockMs() != 0)
                .map(wire -> new IgnoredClock(
                        Instant.ofEpochMilli(wire.getIgnoredClockMs()), Instant.ofEpochMilli(wire.getClusterTimeMs())));
    }

    private void release(boolean acceptsClock) {
        Calls.await(calls.anywhere(
                AdminGrpc.getReleaseOverdueMethod(),
                ReleaseOverdueRequest.newBuilder().setAcceptClock(acceptsClock).build(),
                Metadata::new,
                Failover.Effect.NONE,
                calls.requestTimeout()));
    }

    /**
     * Records a backup schedule's interval and the time of its latest successful backup in the cluster, so that every
     * peer can report the backup's age. This method blocks and reports failures as described in
     * {@link io.cairn.client.Kv}.
     *
     * @param location the name of the schedule, which is usually the absolute path or the URL that it saves to
     * @param lastSuccess the time of the latest successful backup, or empty to keep the previous value
     * @param interval the backup interval, or zero to remove the schedule. Removing an unknown schedule fails with
     *     NOT_FOUND.
     * @param continuous whether the schedule also archives the Raft log
     */
    public void recordSchedule(String location, Optional<Instant> lastSuccess, Duration interval, boolean continuous) {
        note(NoteBackupRequest.newBuilder()
                .setSchedule(scheduleId(location))
                .setName(location)
                .setContinuous(continuous)
                .setGoodMs(lastSuccess.map(Instant::toEpochMilli).orElse(0L))
                .setIntervalMs(interval.toMillis()));
    }

    /**
     * Removes all backup schedules from the cluster. A schedule that is still running registers again with its next
     * backup.
     */
    public void endSchedules() {
        note(NoteBackupRequest.newBuilder());
    }

    private void note(NoteBackupRequest.Builder request) {
        Calls.await(calls.write(
                AdminGrpc.getNoteBackupMethod(),
                request.setRelease(Version.current()).build(),
                Function.identity()));
    }

    /**
     * A backup schedule, as reported by one peer.
     *
     * @param name the name passed to {@link #recordSchedule}. The cluster learns the name only when the schedule
     *     reports at cluster version 7 or later. Until then, the name is "unnamed-" followed by a number.
     * @param backupAge the age of the schedule's newest successful backup, or empty if there is none
     * @param archiveAge the time since the schedule's archive last contained all acknowledged writes, or empty if the
     *     peer has received no report since it started
     * @param backupTime the time that was passed to {@link #recordSchedule} for that backup, or empty if there is none
     *     or the peer runs 2.0
     */
    @Preview
    public record Schedule(
            String name,
            Duration interval,
            Optional<Duration> backupAge,
            boolean continuous,
            Optional<Duration> archiveAge,
            Optional<Instant> backupTime) {
        private static Schedule of(BackupScheduleStatus wire) {
            return new Schedule(
                    wire.getName(),
                    Duration.ofMillis(wire.getIntervalMs()),
                    known(wire.getAgeMs()),
                    wire.getContinuous(),
                    known(wire.getArchiveAgeMs()),
                    wire.getGoodMs() == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(wire.getGoodMs())));
        }

        private static Optional<Duration> known(long millis) {
            return millis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
        }

        /**
         * Returns whether this is the schedule that was recorded under the given name, even if the cluster does not
         * know its name.
         */
        public boolean isNamed(String other) {
            return scheduleId(name) == scheduleId(other);
        }
    }

    /**
     * Lists the registered backup schedules, including those that are no longer running. This method blocks and reports
     * failures as described in {@link io.cairn.client.Kv}.
     */
    @Preview
    public List<Schedule> schedules() {
        return Calls.await(
                calls.read(AdminGrpc.getStatusMethod(), PeerStatusRequest.getDefaultInstance(), Backups::schedules));
    }

    private static List<Schedule> schedules(PeerStatusResponse status) {
        return status.getBackupSchedulesList().stream().map(Schedule::of).toList();
    }

    private static long scheduleId(String location) {
        Matcher unnamed = UNNAMED.matcher(location);
        if (unnamed.matches()) {
            return HexFormat.fromHexDigitsToLong(unnamed.group(1));
        }
        return UUID.nameUUIDFromBytes(location.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    }

    /**
     * The lag of an archive.
     *
     * @param location the name of the schedule, as in {@link #recordSchedule}
     * @param age the time since the archive last contained all acknowledged writes
     */
    public record Archived(String location, Duration age) {}

    /**
     * Reads about 1 MiB of committed Raft log entries from the peer at {@code endpoint}, which must reach a majority.
     * This method blocks.
     *
     * @param clusterId the expected cluster ID. A peer of another cluster returns no entries.
     * @param firstIndex the index of the first entry to read, at least 1. If that entry was purged, the result starts
     *     at the oldest remaining entry.
     * @param archived the lag of the caller's archive, which the peer then reports in its status
     * @return a serialized {@code CommittedEntries} message, as defined in admin.proto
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
     * The progress that a continuous backup reports with each read.
     *
     * @param schedule the name of the schedule, as in {@link #recordSchedule}
     * @param index the index of the last entry that the backup has stored. The cluster retains later entries for the
     *     backup.
     * @param age the time since the archive last contained all acknowledged writes, or empty if it is unknown
     */
    @Preview
    public record ArchiveReport(String schedule, long index, Optional<Duration> age) {}

    /**
     * Like {@link #readEntries}, but also reports the progress of a continuous backup, which may have read more entries
     * than it has stored.
     */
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
            Endpoint endpoint,
            BackupRoot root,
            ReusableFiles earlier,
            long deadline,
            Progress progress,
            Purpose purpose)
            throws IOException, ReusableFiles.CorruptFilesException {
        SaveBackupRequest request =
                earlier.offer().setStale(purpose == Purpose.STALE).build();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
        Context.CancellableContext context = Context.current().withCancellation();
        Context before = context.attach();
        try (BackupWriter writer = new BackupWriter(root, earlier, progress)) {
            Iterator<SaveBackupResponse> parts = ClientCalls.blockingServerStreamingCall(
                    calls.connections().toPeer(endpoint), AdminGrpc.getSaveBackupMethod(), options, request);
            while (parts.hasNext()) {
                writer.take(parts.next());
            }
            if (purpose != Purpose.SCHEDULED) {
                writer.labelManual();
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
