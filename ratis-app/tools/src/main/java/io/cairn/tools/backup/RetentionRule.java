package io.cairn.tools.backup;

import io.cairn.tools.storage.BackupName;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The retention rule: keeps the last backup in each of the given number of hours, days and weeks (UTC). For example,
 * {@code daily = 7} keeps the last backup of each of the seven most recent days that have a backup. Periods without a
 * backup do not count, and the backups are ordered by revision before time. Neither an outage nor a clock jump
 * therefore expires all backups at once.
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
        Set<BackupName> kept = new LinkedHashSet<>();
        periods(backups).forEach(period -> kept.add(period.get(0)));
        return Collections.unmodifiableSet(kept);
    }

    /** Returns the backups in the periods that the rule keeps, whether or not they are the last of their period. */
    Set<BackupName> inKeptPeriods(Collection<BackupName> backups) {
        return periods(backups).flatMap(List::stream).collect(Collectors.toUnmodifiableSet());
    }

    /** The backups of each period that is kept, newest first. */
    private Stream<List<BackupName>> periods(Collection<BackupName> backups) {
        List<BackupName> newestFirst =
                new TreeSet<>(backups).descendingSet().stream().toList();
        return Stream.of(
                        periods(newestFirst, hourly, backup -> backup.time().truncatedTo(ChronoUnit.HOURS)),
                        periods(newestFirst, daily, RetentionRule::day),
                        periods(newestFirst, weekly, backup -> day(backup).with(DayOfWeek.MONDAY)))
                .flatMap(Function.identity());
    }

    private static Stream<List<BackupName>> periods(
            List<BackupName> newestFirst, int count, Function<BackupName, Object> periodOf) {
        List<List<BackupName>> periods = new ArrayList<>();
        Object last = "";
        for (BackupName backup : newestFirst) {
            Object period = periodOf.apply(backup);
            if (!period.equals(last)) {
                periods.add(new ArrayList<>());
            }
            periods.get(periods.size() - 1).add(backup);
            last = period;
        }
        return periods.stream().limit(count);
    }

    private static LocalDate day(BackupName backup) {
        return LocalDate.ofInstant(backup.time(), ZoneOffset.UTC);
    }
}
