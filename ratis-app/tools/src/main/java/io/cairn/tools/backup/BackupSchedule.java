package io.cairn.tools.backup;

import io.cairn.tools.storage.BackupName;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides when a backup is due and which ones to delete, based only on the existing backups, so a schedule can resume
 * after a restart or on another machine. Ignores future-dated backups: a clock that was set back must neither block the
 * next backup nor trigger one on every check.
 *
 * @param every the backup interval
 * @param keep the retention rule
 */
public record BackupSchedule(Duration every, RetentionRule keep) {
    /**
     * The tolerated difference between the clocks of two machines. A backup that is dated further in the future is
     * ignored.
     */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

    /** @throws IllegalArgumentException for an interval that is not positive */
    public BackupSchedule {
        if (every.isNegative() || every.isZero()) {
            throw new IllegalArgumentException("--every must be positive");
        }
    }

    /** The latest backup that is not dated in the future. */
    Optional<BackupName> last(Collection<BackupName> good, Instant now) {
        return good.stream()
                .filter(backup -> !backup.time().isAfter(now.plus(MAX_CLOCK_SKEW)))
                .max(Comparator.comparing(BackupName::time).thenComparing(Comparator.naturalOrder()));
    }

    /** The time until the next backup is due; zero if it is due already. */
    Duration untilNext(Collection<BackupName> good, Instant now) {
        return last(good, now)
                .map(last -> Duration.between(now, last.time().plus(every)))
                .filter(left -> !left.isNegative())
                .map(left -> left.compareTo(every) > 0 ? every : left)
                .orElse(Duration.ZERO);
    }

    /**
     * Returns the backups to delete, oldest first. The latest is always kept, since it determines when the next is due.
     */
    public List<BackupName> outdated(Collection<BackupName> good, Instant now) {
        Set<BackupName> outdated = new TreeSet<>(good);
        outdated.removeAll(keep.kept(good));
        last(good, now).ifPresent(outdated::remove);
        return List.copyOf(outdated);
    }
}
