package io.cairn.statemachine.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.statemachine.snapshot.Manifest.FileSum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * Hard-links files from a local snapshot instead of fetching them. Only RocksDB's immutable tables are linked, and
 * only after verification, since a link would share any corruption.
 */
final class FileReuse {
    private static final String TABLE = ".sst";

    private final Path files;
    private final Manifest wanted;

    /** @param files the directory that receives the manifest's files */
    FileReuse(Path files, Manifest wanted) {
        this.files = files;
        this.wanted = wanted;
    }

    void from(Snapshot local) throws IOException {
        Set<FileSum> offered = new HashSet<>(local.manifest().files());
        for (FileSum file : wanted.files()) {
            if (file.name().endsWith(TABLE) && offered.contains(file) && !isComplete(file)) {
                link(local.files(), file);
            }
        }
    }

    private boolean isComplete(FileSum file) throws IOException {
        Path path = files.resolve(file.name());
        return DurableFiles.exists(path) && DurableFiles.attributes(path).size() == file.size();
    }

    private void link(Path from, FileSum file) throws IOException {
        try {
            Verification.size(from, file);
            Verification.content(from, file);
        } catch (CorruptSnapshotException e) {
            return; // the local copy is corrupt, so fetch the file
        }
        DurableFiles.delete(files.resolve(file.name()));
        Files.createLink(files.resolve(file.name()), from.resolve(file.name()));
    }
}
