package io.cairn.server.admin;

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
 * Tracks how far the archive of each continuous backup schedule has got. A schedule reports to the peer that it reads from, which forwards
 * the report to all members, so every peer can judge every schedule. Reports are not replicated, because each would be another entry to
 * archive. Thread-safe; never blocks.
 */
public final class ArchiveProgress {
    /** A schedule reports twice a second, so a report that is lost is not sent again. */
    private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(1);

    /** Reports can arrive before this peer has applied their schedule, so it cannot drop unknown ones. It drops the oldest instead. */
    private static final int REPORTS_MAX = 4 * BackupStatus.SCHEDULES_MAX;

    /** @param completeNanos when the archive last had all acknowledged writes; empty if that is not known */
    private record Progress(long index, OptionalLong completeNanos) {}

    private final Consumer<ArchiveReport> forward;
    private final Clock clock;

    /** By schedule, the oldest report first. */
    private final Map<Long, Progress> reports = new LinkedHashMap<>();

    /** @param forward sends a report to the other members */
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

    /** Takes a report from a schedule. */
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

    /** Milliseconds since the schedule's archive had all acknowledged writes; -1 if that is not known. */
    synchronized long ageMillis(BackupStatus schedule) {
        Progress progress = reports.get(schedule.schedule());
        return progress == null || progress.completeNanos().isEmpty()
                ? -1
                : TimeUnit.NANOSECONDS.toMillis(
                        clock.nanoTime() - progress.completeNanos().getAsLong());
    }

    /** The age of the archive that is furthest behind; -1 if there is none, or if the age of any is not known. */
    public long worstAgeMillis(View view) {
        LongSummaryStatistics ages = view.backups().stream()
                .filter(BackupStatus::continuous)
                .mapToLong(this::ageMillis)
                .summaryStatistics();
        return ages.getCount() == 0 || ages.getMin() < 0 ? -1 : ages.getMax();
    }

    /** Says which of the schedules may still need the Raft log up to this entry, and what to do about it; empty if none does. */
    synchronized Optional<String> neededUpTo(long index, List<BackupStatus> schedules) {
        for (BackupStatus schedule : schedules) {
            Progress progress = reports.get(schedule.schedule());
            if (schedule.continuous() && (progress == null || progress.index() < index)) {
                return Optional.of("the continuous backup " + schedule.label()
                        + (progress == null
                                ? " has not reported since this peer started, or reads from a peer of version 1.0"
                                : " has archived only up to entry " + progress.index())
                        + ". Wait for it or restart it; or give up its archive with: cairn backup unschedule "
                        + schedule.label());
            }
        }
        return Optional.empty();
    }
}
