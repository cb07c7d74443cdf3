/**
 * Saves backups once or on a schedule, archives the Raft log between backups, and deletes old backups. Start with
 * {@link io.cairn.tools.backup.BackupSaver} for a single backup and {@link io.cairn.tools.backup.BackupScheduler} for a
 * schedule.
 *
 * <h2>A backup counts only after it has been opened</h2>
 *
 * <p>Checksums show that the files arrived intact, but not that they are usable. {@code cairn backup save} therefore
 * opens a scratch copy, and compares its hash with that of the peer's live state. The cost is one more full read of
 * every backup.
 *
 * <h2>The schedule is derived from the existing backups</h2>
 *
 * <p>A scheduler that stores the time of its last run misses backups or makes too many when it is moved or restarted,
 * or when the clock jumps. {@code BackupSchedule} therefore has no state. It takes the age of a backup from its name,
 * and the order of backups from their revisions, which do not depend on the scheduler's clock. The last backup is also
 * recorded in the Raft log, so any peer can raise an alert if the scheduler has died.
 *
 * <h2>The Raft log is archived by polling</h2>
 *
 * <p>{@code Archiver} requests new entries twice per second. Each call is a linearizable read with a deadline and a
 * bounded response. A partitioned peer therefore fails the call instead of appearing idle, and no write waits for the
 * archiver.
 *
 * <p>The peer retains the entries that the archiver has not read yet. It stops retaining them if its Raft log reaches
 * the size limit, or if the archiver has been silent for 10 s. The peer reads the entries directly from the segment
 * files, because Ratis would load a whole segment into its cache for one entry. A backup does not purge the Raft log,
 * because each purge would leave a gap in the archive.
 *
 * <p>Archive files are never merged, since merging broke point-in-time recovery in Litestream. The cost is many small
 * files.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A clock that jumps stops backups, or floods their directory. Guarded by {@code BackupSchedule} and
 *       {@code BackupLoop}. Tested by {@code BackupScheduleTest} and {@code BackupLoopTest}.
 *   <li>Backups are deleted although no newer one is good. Guarded by {@code BackupLoop} and {@code RetentionRule}.
 *       Tested by {@code BackupLoopTest} and {@code RetentionRuleTest}.
 *   <li>The archive hides a gap, or continues with another cluster's entries. Guarded by {@code Archiver},
 *       {@code RestorableRange} and {@code SegmentReader}. Tested by {@code ArchiverTest}, {@code ArchiveTest},
 *       {@code SegmentReaderTest} and {@code ContinuousBackupIT}.
 * </ul>
 */
@NullMarked
package io.cairn.tools.backup;

import org.jspecify.annotations.NullMarked;
