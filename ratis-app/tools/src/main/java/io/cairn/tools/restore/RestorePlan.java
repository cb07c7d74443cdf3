package io.cairn.tools.restore;

import io.cairn.api.archive.ArchiveFile;
import io.cairn.tools.storage.RestorableRange.Point;
import io.cairn.tools.storage.StoredBackup;
import java.util.List;

/**
 * A backup, and the archive to replay onto it.
 *
 * @param backup its manifest is intact
 * @param files the files in order and without a gap; none to restore the backup as it is
 */
record RestorePlan(StoredBackup backup, List<ArchiveFile> files) {
    long clusterId() {
        return backup.clusterId().orElseThrow();
    }

    /** How far all of its files lead, at least. */
    Point end() {
        return files.stream().map(Point::after).reduce(Point.of(backup), Point::max);
    }

    /** With only so many files. */
    RestorePlan limit(int count) {
        return new RestorePlan(backup, files.subList(0, count));
    }

    /** Tells an operator how to restore this much. */
    String advice() {
        Point end = end();
        return "--at=" + end.time() + " restores up to revision " + end.revision();
    }
}
