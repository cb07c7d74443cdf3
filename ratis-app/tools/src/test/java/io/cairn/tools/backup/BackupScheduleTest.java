package io.cairn.tools.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.tools.storage.BackupName;
import io.cairn.tools.storage.BackupNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BackupScheduleTest {
    private static final Instant NOW = Instant.parse("2026-06-01T12:00:00Z");
    private static final Duration EVERY = Duration.ofHours(6);

    private final BackupSchedule schedule = new BackupSchedule(EVERY, new RetentionRule(2, 0, 0));

    private static BackupName at(long revision, Duration ago) {
        return BackupNames.of(revision, NOW.minus(ago));
    }

    private Duration untilNext(BackupName... backups) {
        return schedule.untilNext(List.of(backups), NOW);
    }

    @Test
    void shouldDeriveTheDueTimeFromExistingBackups() {
        assertEquals(Duration.ZERO, untilNext(), "there is none");
        assertEquals(Duration.ofHours(2), untilNext(at(1, Duration.ofHours(9)), at(2, Duration.ofHours(4))));
        assertEquals(Duration.ZERO, untilNext(at(1, EVERY)));
        assertEquals(Duration.ofMillis(1), untilNext(at(1, EVERY.minusMillis(1))));
        assertEquals(Duration.ZERO, untilNext(at(1, Duration.ofDays(400))));
    }

    @Test
    void shouldTolerateSmallClockSkew() {
        assertEquals(EVERY, untilNext(at(1, Duration.ofSeconds(-30))), "clocks of two machines differ");
    }

    @Test
    void shouldNotWaitForTheFutureWhenTheClockWasSetBack() {
        BackupName future = at(1, Duration.ofDays(-365));
        assertEquals(Duration.ZERO, untilNext(future));
        assertEquals(Duration.ofHours(5), untilNext(future, at(2, Duration.ofHours(1))), "and makes only one");
    }

    @Test
    void shouldNeverDeleteTheOneThatTheNextIsDueBy() {
        // The revision is unchanged, so the backup taken after the clock was set back sorts first.
        BackupName last = at(5, Duration.ofMinutes(1));
        List<BackupName> future =
                List.of(at(5, Duration.ofDays(-365)), at(5, Duration.ofDays(-364)), at(5, Duration.ofDays(-363)), last);
        assertEquals(Optional.of(last), schedule.last(future, NOW));
        assertEquals(List.of(future.get(2)), schedule.outdated(future, NOW));
    }

    @Test
    void shouldDeleteTheOldestFirst() {
        List<BackupName> backups = List.of(
                at(4, Duration.ofHours(1)),
                at(3, Duration.ofHours(2)),
                at(1, Duration.ofHours(4)),
                at(2, Duration.ofHours(3)));
        assertEquals(List.of(backups.get(2), backups.get(3)), schedule.outdated(backups, NOW));
        assertEquals(List.of(), schedule.outdated(List.of(), NOW));
    }

    @Test
    void shouldRejectAZeroInterval() {
        assertThrows(IllegalArgumentException.class, () -> new BackupSchedule(Duration.ZERO, schedule.keep()));
    }
}
