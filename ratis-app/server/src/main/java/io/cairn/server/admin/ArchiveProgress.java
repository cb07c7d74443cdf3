package io.cairn.server.admin;

import io.cairn.common.ShellWord;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.protocol.ArchiveReport;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.View;
import io.cairn.store.model.BackupStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Tracks the progress of the archive of each continuous backup schedule. A schedule reports its progress to the peer
 * that it reads from. That peer forwards the report to all members, so every peer can evaluate every schedule. Reports
 * are not replicated, because each report would be another entry to archive. Thread-safe; never blocks.
 */
public final class ArchiveProgress {
    /**
     * The timeout for forwarding a report. A lost report is not resent, because a schedule reports twice per second.
     */
    private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(1);

    /**
     * The maximum number of stored reports, beyond which the oldest is dropped. Reports of unknown schedules cannot
     * simply be ignored, because a report can arrive before this peer has applied the entry that creates its schedule.
     */
    private static final int REPORTS_MAX = 4 * BackupStatus.SCHEDULES_MAX;

    /**
     * The progress of one archive.
     *
     * @param completeNanos the last time at which the archive contained all acknowledged writes, or empty if unknown
     */
    private record Progress(long index, OptionalLong completeNanos) {}

    private final Consumer<ArchiveReport> forward;
    private final Clock clock;

    /** The latest report for each schedule ID, ordered from oldest to newest. */
    private final Map<Long, Progress> reports = new LinkedHashMap<>();

    /**
     * Creates an instance without any reports.
     *
     * @param forward sends a report to the other members
     */
    public ArchiveProgress(Consumer<ArchiveReport> forward, Clock clock) {
        this.forward = forward;
        this.clock = clock;
    }

    /** Creates an instance that exchanges reports with the other members. */
    public static ArchiveProgress sharedWith(PeerNetwork network) {
        ArchiveProgress progress = new ArchiveProgress(report -> send(report, network), Clock.SYSTEM);
        network.service().serve(CallCase.ARCHIVE_REPORT, request -> {
            progress.remember(request.getArchiveReport());
            return CompletableFuture.completedFuture(PeerResponse.newBuilder());
        });
        return progress;
    }

    private static void send(ArchiveReport report, PeerNetwork network) {
        network.configuration().get().memberIds().stream()
                .filter(member -> member != network.ownId())
                .forEach(member -> network.calls()
                        .quickCall(member, PeerRequest.newBuilder().setArchiveReport(report), FORWARD_TIMEOUT));
    }

    /** Records a report from a schedule, and forwards it to the other members. */
    void report(ArchiveReport report) {
        remember(report);
        forward.accept(report);
    }

    synchronized void remember(ArchiveReport report) {
        Progress before = reports.remove(report.getSchedule());
        OptionalLong complete = report.hasAgeMs()
                ? OptionalLong.of(clock.nanoTime() - TimeUnit.MILLISECONDS.toNanos(report.getAgeMs()))
                : before == null ? OptionalLong.empty() : before.completeNanos();
        reports.put(report.getSchedule(), new Progress(report.getIndex(), complete));
        if (reports.size() > REPORTS_MAX) {
            reports.remove(reports.keySet().iterator().next());
        }
    }

    /**
     * Returns the milliseconds since the schedule's archive last contained all acknowledged writes, or -1 if unknown.
     */
    synchronized long ageMillis(BackupStatus schedule) {
        Progress progress = reports.get(schedule.schedule());
        return progress == null || progress.completeNanos().isEmpty()
                ? -1
                : TimeUnit.NANOSECONDS.toMillis(
                        clock.nanoTime() - progress.completeNanos().getAsLong());
    }

    /**
     * Returns the age of the archive that is furthest behind, or -1 if there is no archive or the age of any archive is
     * unknown.
     */
    public long worstAgeMillis(View view) {
        LongSummaryStatistics ages = view.backups().stream()
                .filter(BackupStatus::continuous)
                .mapToLong(this::ageMillis)
                .summaryStatistics();
        return ages.getCount() == 0 || ages.getMin() < 0 ? -1 : ages.getMax();
    }

    /**
     * Checks whether a backup schedule may still need the Raft log up to this index. If so, returns a message that
     * names the schedule and advises the operator. Otherwise returns empty.
     */
    synchronized Optional<String> neededUpTo(long index, List<BackupStatus> schedules) {
        for (BackupStatus schedule : schedules) {
            Progress progress = reports.get(schedule.schedule());
            if (schedule.continuous() && (progress == null || progress.index() < index)) {
                return Optional.of("the continuous backup " + schedule.label()
                        + (progress == null
                                ? " has not reported since this peer started"
                                : " has archived only up to entry " + progress.index())
                        + ". Wait for it or restart it. To abandon its archive instead, run: cairn backup unschedule "
                        + ShellWord.of(schedule.label()));
            }
        }
        return Optional.empty();
    }
}
