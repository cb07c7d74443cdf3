package io.cairn.server.offline;

import io.cairn.etcd.snapshotfile.EtcdDataDirectory;
import io.cairn.etcd.snapshotfile.SnapshotReader.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The input of a verify or restore: a backup, a Cairn or etcd snapshot file, or an etcd data directory. */
sealed interface RestoreInput extends NewDataDirectories.Source, AutoCloseable permits SavedBackup, ImportedSnapshot {
    /**
     * @param beside temporary files go next to this path, since the backup may be on read-only storage
     * @param options for a snapshot file
     */
    static RestoreInput open(Path path, Path beside, Options options, Report report)
            throws IOException, OfflineException {
        if (Files.isRegularFile(path)) {
            return ImportedSnapshot.of(path, beside, options, report);
        }
        if (!Files.isDirectory(path)) {
            throw new OfflineException(path + " does not exist");
        }
        EtcdDataDirectory etcd = new EtcdDataDirectory(path);
        return etcd.exists()
                ? ImportedSnapshot.of(
                        etcd.completeDatabase(report::warn), beside, new Options(false, options.migration()), report)
                : SavedBackup.of(path);
    }

    /** Reads the whole source, opens a scratch copy, and reports its contents. */
    void verify(Report report) throws IOException;

    @Override
    void close() throws IOException;
}
