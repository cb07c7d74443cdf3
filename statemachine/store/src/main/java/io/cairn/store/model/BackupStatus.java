package io.cairn.store.model;

/**
 * The backup scheduler's last report to the cluster. Times come from the scheduler's clock, not a peer's.
 *
 * @param verifiedMillis creation time of the newest verified backup, in epoch milliseconds; 0 if none
 * @param intervalMillis the backup interval; 0 if no backups are expected
 * @param continuous whether the Raft log is archived too
 */
public record BackupStatus(long verifiedMillis, long intervalMillis, boolean continuous) {
    public static final BackupStatus NONE = new BackupStatus(0, 0);

    /** @throws IllegalArgumentException if the time or the interval is negative */
    public BackupStatus {
        if (verifiedMillis < 0 || intervalMillis < 0) {
            throw new IllegalArgumentException("negative time");
        }
    }

    /** Creates the status of a schedule that does not archive the Raft log. */
    public BackupStatus(long verifiedMillis, long intervalMillis) {
        this(verifiedMillis, intervalMillis, false);
    }

    /**
     * Returns this status. If it has no verified backup, the result keeps the verified backup of the previous status.
     */
    public BackupStatus after(BackupStatus before) {
        return verifiedMillis == 0 ? new BackupStatus(before.verifiedMillis, intervalMillis, continuous) : this;
    }

    /** Age of the newest verified backup; -1 if there is none. */
    public long ageMillis(long nowMillis) {
        return verifiedMillis == 0 ? -1 : Math.max(0, nowMillis - verifiedMillis);
    }
}
