package io.cairn.tools.restore;

import io.cairn.server.etcd.snapshotfile.EtcdDataDirectory;
import io.cairn.server.etcd.snapshotfile.SnapshotReader.Options;
import io.cairn.tools.ToolException;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The input of a verify or restore: a backup, a Cairn or etcd snapshot file, or an etcd data directory. */
sealed interface RestoreInput extends StoreFiles, AutoCloseable permits SavedBackup, ImportedSnapshot {
    /**
     * @param sibling the path next to which temporary files are created, since the backup may be on read-only storage
     * @param options the options for a snapshot file
     */
    static RestoreInput open(Path path, Path sibling, Options options, ToolListener listener) throws IOException {
        if (Files.isRegularFile(path)) {
            return ImportedSnapshot.of(path, sibling, options, listener);
        }
        if (!Files.isDirectory(path)) {
            throw new ToolException(path + " does not exist");
        }
        EtcdDataDirectory etcd = new EtcdDataDirectory(path);
        return etcd.exists()
                ? ImportedSnapshot.of(
                        etcd.completeDatabase(listener::warn),
                        sibling,
                        new Options(false, options.migration()),
                        listener)
                : SavedBackup.of(path, sibling);
    }

    /** Reads the whole source, opens a scratch copy, and describes its contents. */
    VerifiedBackup verify() throws IOException;

    @Override
    void close() throws IOException;
}
