package io.cairn.server.backup;

import io.cairn.server.offline.Failure;
import io.cairn.server.offline.Report;
import io.cairn.statemachine.backup.Backup;
import io.cairn.statemachine.backup.BackupVerifier;
import io.cairn.statemachine.snapshot.Manifest;
import io.cairn.statemachine.snapshot.Snapshot;
import io.cairn.statemachine.snapshot.Verification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/** A backup from {@code cairn backup save}, verified against its file checksums and the source peer's state hash. */
record SavedBackup(Backup backup, Scratch scratch) implements Source {
    static SavedBackup of(Path path) throws IOException, Failure {
        if (Files.notExists(path.resolve(Manifest.NAME)) && Files.notExists(path.resolve(Snapshot.FILES))) {
            throw new Failure(path + " is neither a backup nor an etcd data directory with member/snap/db");
        }
        return new SavedBackup(Backup.open(path), new Scratch(path));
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
    public void prove(Path copies, Path store) throws IOException {
        Verification.contents(copies, backup.manifest());
        BackupVerifier.ofStore(backup, store);
    }

    /** Also marks the backup as verified, if it is writable. */
    @Override
    public void verify(Report report) throws IOException {
        backup.checkContents();
        BackupVerifier proof = BackupVerifier.of(backup, scratch.room("copy"));
        long now = System.currentTimeMillis();
        if (Files.isWritable(backup.directory())) {
            backup.markVerified(now);
        }
        report.put("path", backup.directory());
        report.put("revision", proof.revision());
        report.put("hash", HexFormat.of().toHexDigits(proof.hash()));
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
