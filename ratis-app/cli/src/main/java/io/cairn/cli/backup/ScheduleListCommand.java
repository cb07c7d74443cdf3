package io.cairn.cli.backup;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Backups;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;

@Command(
        name = "schedules",
        description = {
            "Lists the backup schedules that the cluster monitors",
            "",
            "A schedule remains listed after its process has stopped. To remove it, run 'cairn backup" + " unschedule'."
        })
final class ScheduleListCommand extends ClientCommand {
    private static final long NOT_KNOWN = -1;

    @Override
    protected int run(CairnClient client) {
        List<Backups.Schedule> schedules = client.backups().schedules();
        Table table = new Table("name", "every", "backup age", "archive age");
        schedules.forEach(schedule -> table.row(
                schedule.name(),
                GoDuration.format(schedule.interval()),
                text(schedule.backupAge(), "no backup"),
                schedule.continuous() ? text(schedule.archiveAge(), "no report") : ""));
        output(schedules.stream().map(ScheduleListCommand::json).toList(), table);
        return ExitCode.OK;
    }

    private static String text(Optional<Duration> age, String otherwise) {
        return age.map(known -> GoDuration.format(known.truncatedTo(ChronoUnit.SECONDS)))
                .orElse(otherwise);
    }

    private static Json json(Backups.Schedule schedule) {
        return new Json()
                .put("name", schedule.name())
                .put("interval_ms", schedule.interval().toMillis())
                .put(
                        "backup_age_ms",
                        schedule.backupAge().map(Duration::toMillis).orElse(NOT_KNOWN))
                .put("continuous", schedule.continuous())
                .put(
                        "archive_age_ms",
                        schedule.archiveAge().map(Duration::toMillis).orElse(NOT_KNOWN));
    }
}
