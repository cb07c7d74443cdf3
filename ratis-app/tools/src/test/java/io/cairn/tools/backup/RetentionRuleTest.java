package io.cairn.tools.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.tools.storage.BackupName;
import io.cairn.tools.storage.BackupNames;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RetentionRuleTest {
    private static final Instant START = Instant.parse("2026-01-01T00:30:00Z");

    /** One backup per step, with increasing revisions. */
    private static List<BackupName> every(Duration step, int count) {
        List<BackupName> backups = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            backups.add(BackupNames.of(i + 1, START.plus(step.multipliedBy(i))));
        }
        return backups;
    }

    private static Set<BackupName> kept(RetentionRule rule, BackupName... backups) {
        return rule.kept(List.of(backups));
    }

    @Test
    void shouldKeepTheLastOfEachHour() {
        List<BackupName> backups = every(Duration.ofMinutes(20), 9);
        // At 0:30, 0:50, 1:10, 1:30, 1:50, 2:10, 2:30, 2:50, 3:10.
        assertEquals(Set.of(backups.get(8), backups.get(7), backups.get(4)), new RetentionRule(3, 0, 0).kept(backups));
    }

    @Test
    void shouldKeepTheLastOfEachDay() {
        BackupName first = BackupNames.of(1, "2026-01-01T23:59:59.999Z");
        BackupName morning = BackupNames.of(2, "2026-01-02T00:00:00Z");
        BackupName evening = BackupNames.of(3, "2026-01-02T22:00:00Z");
        assertEquals(Set.of(first, evening), kept(new RetentionRule(0, 2, 0), first, morning, evening));
    }

    /** The week of New Year's Day begins in the old year, so that year contains days of two weeks numbered 1. */
    @Test
    void shouldKeepTheLastOfEachWeekOverNewYear() {
        BackupName monday = BackupNames.of(1, "2025-12-29T01:00:00Z");
        BackupName newYear = BackupNames.of(2, "2026-01-01T01:00:00Z");
        BackupName sunday = BackupNames.of(3, "2026-01-04T01:00:00Z");
        BackupName nextMonday = BackupNames.of(4, "2026-01-05T01:00:00Z");
        assertEquals(Set.of(sunday, nextMonday), kept(new RetentionRule(0, 0, 5), monday, newYear, sunday, nextMonday));
        BackupName firstWeek = BackupNames.of(1, "2025-01-01T01:00:00Z");
        assertEquals(Set.of(firstWeek, monday), kept(new RetentionRule(0, 0, 5), firstWeek, monday));
    }

    @Test
    void shouldReachBackMonthsWithFewBackups() {
        List<BackupName> backups = every(Duration.ofHours(6), 4 * 60);
        Set<BackupName> kept = new RetentionRule(24, 7, 4).kept(backups);
        // Hourly: the last six days. Daily: the last backup of the seventh day. Weekly: three earlier weeks.
        assertEquals(24 + 1 + 3, kept.size());
        BackupName oldest = Collections.min(kept);
        Duration reach =
                Duration.between(oldest.time(), backups.get(backups.size() - 1).time());
        assertTrue(reach.toDays() >= 21, "reaches back " + reach);
    }

    @Test
    void shouldCountOnlyPeriodsThatHaveBackups() {
        BackupName old = BackupNames.of(1, "2020-05-05T01:00:00Z");
        BackupName recent = BackupNames.of(2, "2026-05-05T01:00:00Z");
        assertEquals(Set.of(old, recent), kept(new RetentionRule(2, 0, 0), old, recent));
    }

    /** Backups taken after the clock was set back are the newest, although their timestamps are the oldest. */
    @Test
    void shouldGoByTheOrderOfRevisionsWhenTheClockWasSetBack() {
        BackupName before = BackupNames.of(1, "2026-05-05T01:00:00Z");
        BackupName last = BackupNames.of(2, "2026-05-05T02:00:00Z");
        BackupName setBack = BackupNames.of(3, "2020-01-01T00:00:00Z");
        assertEquals(Set.of(last, setBack), kept(new RetentionRule(2, 0, 0), before, last, setBack));
    }

    @Test
    void shouldAlwaysKeepTheNewestAndNeverExceedTheCounts() {
        Random random = new Random(7);
        for (int round = 0; round < 300; round++) {
            RetentionRule rule = new RetentionRule(random.nextInt(4), random.nextInt(4), 1 + random.nextInt(3));
            List<BackupName> backups = new ArrayList<>();
            for (int i = 1 + random.nextInt(30); i > 0; i--) {
                backups.add(BackupNames.of(i, START.plusSeconds(random.nextInt(100 * 24 * 3600))));
            }
            Set<BackupName> kept = rule.kept(backups);
            assertTrue(kept.contains(Collections.max(backups)), () -> rule + " of " + backups);
            assertTrue(kept.size() <= rule.hourly() + rule.daily() + rule.weekly(), () -> rule + " of " + backups);
            assertEquals(kept, rule.kept(kept), "what is kept once stays while nothing new comes");
        }
    }

    @Test
    void shouldRejectARuleThatKeepsNothing() {
        assertThrows(IllegalArgumentException.class, () -> new RetentionRule(0, 0, 0));
        assertThrows(IllegalArgumentException.class, () -> new RetentionRule(3, -1, 0));
        assertEquals(Set.of(), new RetentionRule(1, 0, 0).kept(List.of()));
    }
}
