package io.cairn.server.admin;

import io.cairn.api.admin.BackupScheduleStatus;
import io.cairn.api.admin.NoteBackupRequest;
import io.cairn.api.admin.PeerProbe;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.ProbePeersResponse;
import io.cairn.common.Version;
import io.cairn.store.model.BackupStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the problems that do not block an upgrade, but would appear after it. Thread-safe. */
public final class UpgradeWarnings {
    /** The maximum length of a release that is recorded. A client chooses the text, and every status contains it. */
    private static final int RELEASE_CHARS_MAX = 100;

    private final Supplier<CompletableFuture<ProbePeersResponse>> probes;
    private final Supplier<CompletableFuture<List<String>>> machine;

    /** The release of each schedule. It is not replicated, because it is needed before the cluster version is raised. */
    private final Map<Long, String> releases = new ConcurrentHashMap<>();

    /** @param machine supplies the reasons why this release cannot load the code of the state machine */
    public UpgradeWarnings(
            Supplier<CompletableFuture<ProbePeersResponse>> probes, Supplier<CompletableFuture<List<String>>> machine) {
        this.probes = probes;
        this.machine = machine;
    }

    /** Records the report of a schedule, and forgets the schedules that the cluster no longer has. */
    void reported(NoteBackupRequest report, List<BackupStatus> schedules) {
        releases.keySet()
                .retainAll(schedules.stream().map(BackupStatus::schedule).toList());
        if (report.getRelease().length() <= RELEASE_CHARS_MAX) {
            releases.put(report.getSchedule(), report.getRelease());
        }
    }

    BackupScheduleStatus withRelease(BackupScheduleStatus schedule) {
        return schedule.toBuilder()
                .setRelease(releases.getOrDefault(schedule.getSchedule(), ""))
                .build();
    }

    /** @param own this peer's status */
    CompletableFuture<List<String>> find(PeerStatusResponse own) {
        return probes.get()
                .thenCombine(
                        machine.get(),
                        (others, code) -> Stream.concat(schedules(own, others), code.stream())
                                .toList());
    }

    private static Stream<String> schedules(PeerStatusResponse own, ProbePeersResponse others) {
        Set<Long> current = Stream.concat(
                        Stream.of(own), others.getProbesList().stream().map(PeerProbe::getStatus))
                .flatMap(status -> status.getBackupSchedulesList().stream())
                .filter(schedule -> schedule.getRelease().equals(Version.current()))
                .map(BackupScheduleStatus::getSchedule)
                .collect(Collectors.toSet());
        return own.getBackupSchedulesList().stream()
                .filter(schedule -> !current.contains(schedule.getSchedule()))
                .map(
                        schedule -> "the backup schedule " + schedule.getName()
                                + " has not reported that it runs Cairn " + Version.current()
                                + "; restart it with that release, because an older release cannot save backups of the upgraded cluster");
    }
}
