package io.cairn.store.snapshot;

import io.cairn.store.model.EntryId;
import java.nio.file.Path;

/**
 * A complete, immutable snapshot. Its directory exists while it is pinned or retained.
 *
 * @param directory holds {@code manifest} and {@code files/}
 */
public record Snapshot(Path directory, Manifest manifest) {
    /** Name of the directory with the store's files. */
    public static final String FILES = "files";

    /** The last entry that the files are guaranteed to include. They may also include later entries. */
    public EntryId lastIncluded() {
        return manifest.info().lastEntry();
    }

    /** The store's files. Never write here; open a copy instead. */
    public Path files() {
        return directory.resolve(FILES);
    }

    /** The sum of the files' sizes. The space used on disk is smaller where files are shared through hard links. */
    public long bytes() {
        return manifest.bytes();
    }

    /**
     * What a snapshot is guaranteed to cover. Its files may also hold later entries, which replay skips.
     *
     * @param lastEntry the entry up to which the files include every entry
     * @param revision the store's revision after that entry
     * @param createdMillis the creating peer's wall clock, in epoch milliseconds; only for display and computing ages
     * @param clusterId the owning cluster; the caller is responsible for checking it
     */
    public record SnapshotInfo(EntryId lastEntry, long revision, long createdMillis, long clusterId) {
        public SnapshotInfo {
            if (lastEntry.term() < 0 || lastEntry.index() < 0 || revision < 0 || createdMillis < 0) {
                throw new IllegalArgumentException("negative number in a snapshot's metadata: " + lastEntry
                        + ", revision " + revision + ", created " + createdMillis);
            }
        }
    }
}
