package io.cairn.store.model;

import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The last report of one backup schedule to the cluster. Times come from the schedule's clock, not a peer's.
 *
 * @param schedule the ID of the schedule, which is derived from the location that it saves to
 * @param verifiedMillis creation time of the newest verified backup, in epoch milliseconds, or 0 if none
 * @param intervalMillis the backup interval, or 0 if no backups are expected
 * @param continuous whether the Raft log is archived too
 * @param name the name that the operator gave the schedule, or empty if it was last reported before cluster version 7
 */
public record BackupStatus(long schedule, long verifiedMillis, long intervalMillis, boolean continuous, String name) {
    /** The schedule ID that stands for all schedules. A report with this ID and no interval ends all schedules. */
    public static final long ALL = 0;

    public static final BackupStatus NONE = new BackupStatus(ALL, 0, 0, false);

    /**
     * The maximum number of schedules, which are stored in the cluster metadata. Peers reject a request to add more
     * schedules. If such a request reaches the Raft log nevertheless, the new schedule replaces the most overdue
     * schedule.
     */
    public static final int SCHEDULES_MAX = 16;

    private static final int CONTINUOUS = 1;
    private static final int NAMED = 2;

    /**
     * Sorts active schedules by when they become overdue. Schedules that have ended come last, the newest backup first.
     */
    private static final Comparator<BackupStatus> MOST_URGENT_FIRST =
            Comparator.comparing(BackupStatus::hasEnded).thenComparingLong(BackupStatus::urgency);

    /**
     * Validates the times.
     *
     * @throws IllegalArgumentException if the time or the interval is negative
     */
    public BackupStatus {
        if (verifiedMillis < 0 || intervalMillis < 0) {
            throw new IllegalArgumentException("negative time");
        }
    }

    /** Creates a report without a name. */
    public BackupStatus(long schedule, long verifiedMillis, long intervalMillis, boolean continuous) {
        this(schedule, verifiedMillis, intervalMillis, continuous, "");
    }

    /** Returns the name of the schedule or, if it has none, a placeholder that the client also accepts as its name. */
    public String label() {
        return name.isEmpty() ? "unnamed-" + Long.toHexString(schedule) : name;
    }

    public boolean hasEnded() {
        return intervalMillis == 0;
    }

    /** Returns the sort key. An active schedule becomes overdue when its newest backup is two intervals old. */
    private long urgency() {
        return hasEnded() || verifiedMillis == 0 ? -verifiedMillis : verifiedMillis + 2 * intervalMillis;
    }

    /**
     * Returns the schedules after this report. A report without a verified backup keeps the time of the schedule's
     * previous backup.
     */
    public List<BackupStatus> applyTo(List<BackupStatus> before) {
        Predicate<BackupStatus> concerned = old -> old.schedule == schedule || schedule == ALL && hasEnded();
        long previous = before.stream()
                .filter(concerned)
                .mapToLong(BackupStatus::verifiedMillis)
                .max()
                .orElse(0);
        List<BackupStatus> others = before.stream()
                .filter(concerned.negate())
                .filter(old -> !old.hasEnded())
                .sorted(MOST_URGENT_FIRST)
                .toList();
        BackupStatus next = new BackupStatus(
                schedule, verifiedMillis == 0 ? previous : verifiedMillis, intervalMillis, continuous, name);
        return Stream.concat(others.stream().skip(others.size() < SCHEDULES_MAX ? 0 : 1), Stream.of(next))
                .toList();
    }

    /**
     * Returns the schedule that becomes overdue first, so that a healthy schedule cannot hide a failing one. The result
     * is marked as continuous if any schedule is continuous.
     */
    public static BackupStatus mostUrgent(List<BackupStatus> schedules) {
        BackupStatus first = schedules.stream().min(MOST_URGENT_FIRST).orElse(NONE);
        return new BackupStatus(
                first.schedule,
                first.verifiedMillis,
                first.intervalMillis,
                schedules.stream().anyMatch(BackupStatus::continuous));
    }

    /** Returns the age of the newest verified backup in milliseconds, or -1 if there is none. */
    public long ageMillis(long nowMillis) {
        return verifiedMillis == 0 ? -1 : Math.max(0, nowMillis - verifiedMillis);
    }

    public static BackupStatus read(ByteReader in) {
        long schedule = in.readFixed64();
        long verified = in.readVarint();
        long interval = in.readVarint();
        int flags = in.readByte();
        return new BackupStatus(
                schedule, verified, interval, (flags & CONTINUOUS) != 0, (flags & NAMED) != 0 ? in.readText() : "");
    }

    public void write(ByteWriter out) {
        out.writeFixed64(schedule)
                .writeVarint(verifiedMillis)
                .writeVarint(intervalMillis)
                .writeByte((continuous ? CONTINUOUS : 0) | (name.isEmpty() ? 0 : NAMED));
        if (!name.isEmpty()) {
            out.writeText(name);
        }
    }
}
