package io.cairn.common.snapshot;

/**
 * Describes what a snapshot is guaranteed to cover. Its files may also hold later entries, which a replay skips.
 *
 * @param term the term of the entry at the index
 * @param index the index of the Raft log up to which the files include every entry
 * @param revision the store's revision after that entry
 * @param createdMillis the creating peer's wall clock, in epoch milliseconds; only for display and computing ages
 * @param clusterId the owning cluster; the caller is responsible for checking it
 */
public record SnapshotInfo(long term, long index, long revision, long createdMillis, long clusterId) {
    public SnapshotInfo {
        if (term < 0 || index < 0 || revision < 0 || createdMillis < 0) {
            throw new IllegalArgumentException("negative number in a snapshot's metadata: term " + term + ", index "
                    + index + ", revision " + revision + ", created " + createdMillis);
        }
    }
}
