package io.cairn.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.client.CairnClient;
import io.cairn.common.Bytes;
import io.cairn.embedded.CairnCluster;
import io.cairn.junit.MachineTester.EarlierCode;
import io.cairn.junit.examples.Reservations;
import io.cairn.statemachine.Rejection;
import io.cairn.testkit.Await;
import io.cairn.tools.ToolListener;
import io.cairn.tools.backup.BackupSaver;
import io.cairn.tools.backup.BackupSchedule;
import io.cairn.tools.backup.BackupScheduler;
import io.cairn.tools.backup.RetentionRule;
import io.cairn.tools.restore.ArchivedHistory;
import io.cairn.tools.restore.ArchivedStep;
import io.cairn.tools.restore.OfflineSource;
import io.cairn.tools.restore.ReplayMachine;
import io.cairn.tools.restore.RestoreOptions;
import io.cairn.tools.restore.Staging;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FromBackupIT {
    @Test
    void shouldRunARecordedCommandOnTheStateBeforeIt(@TempDir Path directory) throws Exception {
        String backups = directory.resolve("backups").toString();
        Staging staging = new Staging(directory.resolve("staging"));
        Path source = Path.of("src/test/java/io/cairn/junit/examples/Reservations.java");
        OfflineSource archive = new OfflineSource(
                backups, RestoreOptions.DEFAULTS.machine(ReplayMachine.KEPT), staging, ToolListener.NONE);
        List<ArchivedStep> steps = new ArrayList<>();
        Instant until;
        try (CairnCluster cluster = CairnCluster.builder()
                .peers(1)
                .setting("state-machine", source.toString())
                .start()) {
            CairnClient client = cluster.client();
            Await.until(
                    "it is active",
                    () -> client.machineAdmin().status().inactive().isEmpty());
            Thread schedule = Thread.ofVirtual().start(() -> backUp(client, staging, backups));
            Await.until(
                    "the first backup",
                    () -> client.backups().schedules().stream()
                            .anyMatch(known -> known.archiveAge().isPresent()));
            client.machine().submit(new Reservations.Hold("1A", "ana"));
            until = client.machine().submit(new Reservations.Hold("1B", "bo"));
            Await.until("both are archived", () -> holds(archive, steps) == 2);
            schedule.interrupt();
            Await.termination(schedule);
        }
        long index = steps.getLast().index();

        for (EarlierCode earlier : EarlierCode.values()) {
            try (MachineTester seats = MachineTester.fromBackup(backups, index, earlier, Reservations::new)) {
                assertEquals(List.of("1A"), seats.query(new Reservations.Held()));
                assertEquals(
                        List.of(new MachineTester.Replayed(
                                "", steps.getLast().command(), "ok", Bytes.utf8("\"" + until + "\""))),
                        seats.replay());
                assertThrows(IllegalStateException.class, seats::replay);
                assertThrows(Rejection.class, () -> seats.submit(new Reservations.Hold("1B", "cy")));
                seats.advance(Duration.ofMinutes(5));
                assertEquals(2, seats.log("expired").size());
            }
        }
        assertThrows(
                IOException.class,
                () -> MachineTester.fromBackup(backups, index + 1000, EarlierCode.STORED, Reservations::new));
    }

    private static void backUp(CairnClient client, Staging staging, String backups) {
        try {
            new BackupScheduler(
                            new BackupSaver(client, Await.LONG, staging, ToolListener.NONE),
                            backups,
                            new BackupSchedule(Duration.ofHours(1), new RetentionRule(1, 0, 0)),
                            _ -> {})
                    .runContinuously(client);
        } catch (InterruptedException | InterruptedIOException stopped) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static int holds(OfflineSource archive, List<ArchivedStep> steps) {
        steps.clear();
        try {
            new ArchivedHistory(archive, 0, Long.MAX_VALUE)
                    .steps(step -> step.body().isEmpty() || steps.add(step));
        } catch (IOException noArchiveYet) {
            return 0;
        }
        return steps.size();
    }
}
