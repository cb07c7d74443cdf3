package io.cairn.store.snapshot;

import io.cairn.common.snapshot.Manifest;
import io.cairn.store.model.EntryId;
import java.nio.file.Path;

/**
 * A complete, immutable snapshot. Its directory exists while it is pinned or retained.
 *
 * @param directory holds {@code manifest} and {@code files/}
 */
public record Snapshot(Path directory, Manifest manifest) {

    /** The last entry that the files are guaranteed to include. They may also include later entries. */
    public EntryId lastIncluded() {
        return EntryId.lastOf(manifest.info());
    }

    /** Returns the store's files. Never write here; open a copy instead. */
    public Path files() {
        return directory.resolve(Manifest.FILES);
    }

    /**
     * Returns the sum of the files' sizes. The space used on disk is smaller where files are shared through hard links.
     */
    public long bytes() {
        return manifest.bytes();
    }
}
