package io.cairn.tools.restore;

import io.cairn.api.archive.ArchiveFile;
import io.cairn.tools.storage.RestorableRange.Point;
import io.cairn.tools.storage.StoredBackup;
import java.util.List;

/**
 * A backup, and the archive to replay onto it.
 *
 * @param backup the backup, whose manifest is intact
 * @param files the archive files, in order and without a gap; empty to restore only the backup
 */
record RestorePlan(StoredBackup backup, List<ArchiveFile> files) {
    long clusterId() {
        return backup.clusterId().orElseThrow();
    }

    /** The point in the cluster's history that replaying all files is certain to reach. */
    Point end() {
        return files.stream().map(Point::after).reduce(Point.of(backup), Point::max);
    }

    /** Returns this plan with only its first {@code count} files. */
    RestorePlan limit(int count) {
        return new RestorePlan(backup, files.subList(0, count));
    }

    /** Returns advice on how to restore up to the end of this plan. */
    String advice() {
        Point end = end();
        return "--at=" + end.time() + " restores up to revision " + end.revision();
    }
}
