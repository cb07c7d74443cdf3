package io.cairn.server.offline;

import io.cairn.statemachine.backup.Backup;
import io.cairn.statemachine.snapshot.Manifest;
import io.cairn.statemachine.snapshot.Snapshot;
import io.cairn.statemachine.snapshot.Verification;
import io.cairn.statemachine.store.Seed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/** A backup from {@code cairn backup save}, verified against its file checksums and the source peer's state hash. */
record SavedBackup(Backup backup, ScratchDirectory scratch) implements RestoreInput {
    static SavedBackup of(Path path) throws IOException, OfflineException {
        if (Files.notExists(path.resolve(Manifest.NAME)) && Files.notExists(path.resolve(Snapshot.FILES))) {
            throw new OfflineException(path + " is neither a backup nor an etcd data directory with member/snap/db");
        }
        return new SavedBackup(Backup.open(path), new ScratchDirectory(path));
    }

    @Override
    public Path files() {
        return backup.files();
    }

    @Override
    public long clusterId() {
        return backup.manifest().info().clusterId();
    }

    @Override
    public void verifyCopy(Path copies, Path store) throws IOException {
        Verification.contents(copies, backup.manifest());
        backup.checkState(store);
    }

    /** Also marks the backup as verified, if it is writable. */
    @Override
    public void verify(Report report) throws IOException {
        backup.checkContents();
        Path copy = scratch.newPath("copy");
        Seed.link(backup.files(), copy);
        backup.checkState(copy);
        long now = System.currentTimeMillis();
        if (Files.isWritable(backup.directory())) {
            backup.markVerified(now);
        }
        report.put("path", backup.directory());
        report.put("revision", backup.state().revision());
        report.put("hash", HexFormat.of().toHexDigits(backup.state().hash()));
        report.put("compared", true);
        report.put("files", backup.manifest().files().size());
        report.put("bytes", backup.manifest().bytes());
        report.put("verified", now);
    }

    @Override
    public void close() throws IOException {
        scratch.close();
    }
}
