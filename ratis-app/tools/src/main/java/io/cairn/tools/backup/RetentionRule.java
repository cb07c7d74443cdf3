package io.cairn.tools.backup;

import io.cairn.tools.storage.BackupName;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The retention rule: keeps the last backup in each of the given number of hours, days and weeks (UTC). Only periods
 * with backups count, in backup order, so neither an outage nor a clock jump expires all backups at once.
 */
public record RetentionRule(int hourly, int daily, int weekly) {
    /** @throws IllegalArgumentException if a count is negative or the rule would keep nothing */
    public RetentionRule {
        if (hourly < 0 || daily < 0 || weekly < 0 || hourly + daily + weekly == 0) {
            throw new IllegalArgumentException(
                    "--keep-hourly, --keep-daily and --keep-weekly must not be negative, and not all of them 0");
        }
    }

    /** Returns the backups to keep, which always include the newest. */
    Set<BackupName> kept(Collection<BackupName> backups) {
        List<BackupName> newestFirst =
                new TreeSet<>(backups).descendingSet().stream().toList();
        Set<BackupName> kept = new LinkedHashSet<>();
        keep(newestFirst, hourly, backup -> backup.time().truncatedTo(ChronoUnit.HOURS), kept);
        keep(newestFirst, daily, RetentionRule::day, kept);
        keep(newestFirst, weekly, backup -> day(backup).with(DayOfWeek.MONDAY), kept);
        return Collections.unmodifiableSet(kept);
    }

    private static void keep(
            List<BackupName> newestFirst, int periods, Function<BackupName, Object> periodOf, Set<BackupName> kept) {
        Object last = "";
        int left = periods;
        for (BackupName backup : newestFirst) {
            Object period = periodOf.apply(backup);
            if (!period.equals(last) && left > 0) {
                kept.add(backup);
                left--;
            }
            last = period;
        }
    }

    private static LocalDate day(BackupName backup) {
        return LocalDate.ofInstant(backup.time(), ZoneOffset.UTC);
    }
}
