package io.cairn.server.offline;

import io.cairn.log.apply.AppliedEntries;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.backup.BackupState;
import io.cairn.statemachine.snapshot.Snapshot;
import io.cairn.statemachine.snapshot.Snapshot.SnapshotInfo;
import io.cairn.statemachine.snapshot.SnapshotStore;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.View;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** A backup of a store with a few keys, as a peer and a client would produce it. */
final class SampleBackup {
    static final int KEYS = 50;

    private SampleBackup() {}

    static Path make(Path folder) throws IOException {
        return make(folder, KEYS);
    }

    static Path make(Path folder, int keys) throws IOException {
        return make(folder, keys, Store::writeCheckpoint);
    }

    /** Writes the files of the backup, before their checksums are taken. */
    interface Checkpointer {
        void write(Store store, Path files) throws IOException;
    }

    static Path make(Path folder, int keys, Checkpointer checkpointer) throws IOException {
        try (AppliedEntries entries = new AppliedEntries(Files.createDirectory(folder.resolve("source")))) {
            entries.configuration(List.of(new Participant(1, "h:1", true), new Participant(2, "h:2", true)));
            for (int i = 0; i < keys; i++) {
                entries.put("key" + i);
            }
            Snapshot snapshot = Objects.requireNonNull(SnapshotStore.open(folder.resolve("snapshots"), 1)
                    .create(
                            new SnapshotInfo(entries.store().position(), keys + 1, 1_700_000_000_000L, 5),
                            files -> checkpointer.write(entries.store(), files),
                            () -> false));
            Path backup = Files.createDirectories(folder.resolve("backups").resolve("one"));
            Files.move(snapshot.directory().resolve("manifest"), backup.resolve("manifest"));
            Files.move(snapshot.files(), backup.resolve("files"));
            try (View view = entries.store().view()) {
                View.HashResult.Hash hash = (View.HashResult.Hash) view.hash(0);
                BackupState state =
                        new BackupState("n1", hash.revision(), hash.compactedRevision(), hash.hash(), List.of(), 0);
                Files.write(backup.resolve("state"), state.encode());
            }
            return backup;
        }
    }

    /** Runs a subcommand as its process would and returns the output. */
    static String run(String... args) throws IOException, OfflineException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        OfflineMain.run(args, new Report(new PrintStream(out, true, StandardCharsets.UTF_8)));
        return out.toString(StandardCharsets.UTF_8);
    }
}
