/**
 * Stores backups and archives in a directory or an S3 bucket. Start with {@link io.cairn.tools.storage.BackupStore},
 * the interface for both.
 *
 * <h2>Only a manifest proves what may be deleted</h2>
 *
 * <p>An object's name and age do not show who wrote it, and a revision does not show which cluster a backup belongs to.
 * A schedule therefore deletes only backups whose manifest has its cluster's ID, and only the files that such a
 * manifest lists. The cost is that an operator must manually delete the backups from before a restore.
 *
 * <h2>Stored backups are read back</h2>
 *
 * <p>Several S3 servers accept an upload with a wrong checksum, and stored files can become corrupt. Backups share
 * files, so one corrupt file would affect every later backup. {@code Scrub} therefore rereads the stored backups in
 * rotation. Each backup records when it was last read, so the rotation needs no other state. The cost is a download of
 * about two backups for each new one.
 *
 * <h2>Backups for S3 are staged locally</h2>
 *
 * <p>A backup must be opened before it counts, which needs its files on a disk. In addition, a peer must not wait for a
 * slow object store. The cost of staging is disk space for two backups on the host that runs the schedule. The AWS
 * library (9 MB) is on the class path of {@code cairn} only if an argument contains an S3 URL, and is never on the
 * class path of a peer.
 *
 * <h2>Hazards and their guards</h2>
 *
 * <ul>
 *   <li>A restore takes the backup of an abandoned or unrelated cluster. Guarded by {@code BackupChoice} and
 *       {@code Lineage}. Tested by {@code BackupChoiceTest}.
 *   <li>Foreign files, or backups of another cluster, are deleted. Guarded by {@code BackupInventory},
 *       {@code BucketSweep}, {@code DirectoryBackups} and {@code StagingDirectory}. Tested by {@code BackupLoopTest},
 *       {@code BucketBackupsTest} and {@code BackupStoreTest}.
 *   <li>A corrupt backup counts as good, or displaces a good one. Guarded by {@code BucketUpload}, {@code Scrub} and
 *       {@code BackupInventory}. Tested by {@code BucketBackupsTest}, {@code ScrubTest}, {@code BackupLoopTest} and
 *       {@code S3BackupIT}.
 *   <li>A partly uploaded backup counts as complete. Guarded by {@code BucketUpload}. Tested by
 *       {@code BucketBackupsTest} and {@code S3BackupIT}.
 * </ul>
 */
@NullMarked
package io.cairn.tools.storage;

import org.jspecify.annotations.NullMarked;
