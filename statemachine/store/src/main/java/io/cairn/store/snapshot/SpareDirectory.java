package io.cairn.store.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.rocksdb.Checkpoint;
import io.cairn.store.rocksdb.Generations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The directory of a retired snapshot, which the next snapshot takes over. Its links then need not be deleted and created
 * again, so the work of both steps depends only on the files that have changed. Nothing on disk describes it, and a
 * startup deletes it.
 *
 * @param links the files that it still has, sorted by name
 * @param origin the database that they were linked from; null if it is unknown
 */
record SpareDirectory(Path path, List<FileSum> links, Checkpoint.@Nullable Origin origin) {
    /**
     * Gives a retired directory the links of the newest snapshot, and no others. It then holds no disk space of its own.
     *
     * @param origin that of the retired snapshot, because a link that it keeps may be to another file of the same name
     */
    static SpareDirectory of(Path path, Manifest retired, Snapshot newest, Checkpoint.@Nullable Origin origin)
            throws IOException {
        Files.deleteIfExists(path.resolve(Manifest.NAME));
        for (FileSum file : retired.files()) {
            if (!Generations.isImmutable(file.name()) || !newest.manifest().lists(file)) {
                Files.deleteIfExists(file.in(path));
            }
        }
        CrashPoint.RETIRE_PRUNED.reached();
        List<FileSum> links = new ArrayList<>();
        for (FileSum file : newest.manifest().files()) {
            if (Generations.isImmutable(file.name()) && (retired.lists(file) || link(file, newest, path))) {
                links.add(file);
            }
        }
        return new SpareDirectory(path, links, origin);
    }

    /** Returns false if the file was deleted behind the back of the peer. The next snapshot then links the store's file. */
    private static boolean link(FileSum file, Snapshot from, Path to) throws IOException {
        try {
            Files.createLink(file.in(to), file.in(from.directory()));
            return true;
        } catch (NoSuchFileException deleted) {
            return false;
        }
    }

    /** Renames the directory, and returns its files as a checkpoint. */
    Checkpoint moveTo(Path target) throws IOException {
        DurableFiles.rename(path, target);
        return new Checkpoint(
                target.resolve(Manifest.FILES),
                links.stream().map(FileSum::name).toList(),
                origin);
    }
}
