package io.cairn.server.admin;

import io.cairn.api.admin.BackupScheduleStatus;
import io.cairn.api.admin.NoteBackupRequest;
import io.cairn.store.View;
import io.cairn.store.model.BackupStatus;
import io.grpc.Status;
import java.util.List;
import java.util.stream.Collectors;

/** Checks and describes the backup schedules that the cluster keeps. */
final class BackupSchedules {
    /** The maximum length of a schedule's name, which matches the maximum length of an S3 object key. */
    private static final int NAME_CHARS_MAX = 1024;

    private BackupSchedules() {}

    /**
     * Returns the report to replicate. Throws the client-facing error if the request removes an unknown schedule, or
     * would exceed the maximum number of schedules.
     */
    static BackupStatus report(NoteBackupRequest request, View view) {
        String name = request.getName();
        if (name.length() > NAME_CHARS_MAX || name.chars().anyMatch(Character::isISOControl)) {
            throw error(
                    Status.INVALID_ARGUMENT,
                    "the name of a backup schedule may have at most " + NAME_CHARS_MAX
                            + " characters, and no control characters");
        }
        BackupStatus report = new BackupStatus(
                request.getSchedule(),
                Math.max(0, request.getGoodMs()),
                Math.max(0, request.getIntervalMs()),
                request.getContinuous(),
                view.versions().hasV11() ? name : "");
        List<BackupStatus> active = active(view);
        if (active.stream().noneMatch(known -> known.schedule() == report.schedule())) {
            String known = active.isEmpty()
                    ? "there are none"
                    : active.stream().map(BackupStatus::label).collect(Collectors.joining(", ", "there are: ", ""));
            if (report.hasEnded() && report.schedule() != BackupStatus.ALL) {
                throw error(Status.NOT_FOUND, "there is no backup schedule " + name + "; " + known);
            }
            if (!report.hasEnded() && active.size() >= BackupStatus.SCHEDULES_MAX) {
                throw error(
                        Status.FAILED_PRECONDITION,
                        "a cluster can have at most " + BackupStatus.SCHEDULES_MAX
                                + " backup schedules; remove one with `cairn backup unschedule NAME`; " + known);
            }
        }
        return report;
    }

    private static RuntimeException error(Status code, String text) {
        return code.withDescription("cairn: " + text).asRuntimeException();
    }

    private static List<BackupStatus> active(View view) {
        return view.backups().stream().filter(schedule -> !schedule.hasEnded()).toList();
    }

    static List<BackupScheduleStatus> describe(View view, ArchiveProgress archives) {
        return active(view).stream()
                .map(schedule -> BackupScheduleStatus.newBuilder()
                        .setSchedule(schedule.schedule())
                        .setName(schedule.label())
                        .setIntervalMs(schedule.intervalMillis())
                        .setAgeMs(schedule.ageMillis(System.currentTimeMillis()))
                        .setGoodMs(schedule.verifiedMillis())
                        .setContinuous(schedule.continuous())
                        .setArchiveAgeMs(archives.ageMillis(schedule))
                        .build())
                .toList();
    }
}
