package io.cairn.tools.restore;

import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.backup.BackupState;
import io.cairn.store.keys.HashResult;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/** A backup of a store with a few keys, as a peer and a client would produce it. */
public final class SampleBackup {
    public static final int KEYS = 50;

    private SampleBackup() {}

    public static Path make(Path folder) throws IOException {
        return make(folder, KEYS);
    }

    public static Path make(Path folder, int keys) throws IOException {
        return make(folder, keys, Store::writeCheckpoint);
    }

    /** Writes the files of the backup, before their checksums are taken. */
    interface Checkpointer {
        void write(Store store, Path files) throws IOException;
    }

    static Path make(Path folder, int keys, Checkpointer checkpointer) throws IOException {
        return make(folder, keys, i -> "v", checkpointer);
    }

    static Path make(Path folder, int keys, IntFunction<String> value, Checkpointer checkpointer) throws IOException {
        try (AppliedEntries entries = new AppliedEntries(Files.createDirectory(folder.resolve("source")))) {
            entries.configuration(List.of(new Participant(1, "h:1", true), new Participant(2, "h:2", true)));
            for (int i = 0; i < keys; i++) {
                entries.put("key" + i, value.apply(i));
            }
            Snapshot snapshot = Objects.requireNonNull(SnapshotStore.open(folder.resolve("snapshots"), 1)
                    .create(
                            new SnapshotInfo(
                                    entries.store().lastEntry().term(),
                                    entries.store().lastEntry().index(),
                                    keys + 1,
                                    1_700_000_000_000L,
                                    5),
                            files -> checkpointer.write(entries.store(), files),
                            () -> false));
            Path backup = Files.createDirectories(folder.resolve("backups").resolve("one"));
            Files.move(snapshot.directory().resolve("manifest"), backup.resolve("manifest"));
            Files.move(snapshot.files(), backup.resolve("files"));
            try (View view = entries.store().view()) {
                HashResult.Hash hash = (HashResult.Hash) view.hash(0);
                BackupState state = new BackupState(
                        "n1", hash.revision(), hash.compactedRevision(), hash.hash(), List.of(), 0, 0, false, 0);
                Files.write(backup.resolve("state"), state.encode());
            }
            return backup;
        }
    }

    static VerifiedBackup verify(Path backup) throws IOException {
        return new BackupVerifier(Staging.inCache(), ToolListener.NONE).verifyLocal(backup);
    }

    public static List<RestoredMember> restore(Path backup, NewCluster cluster) throws IOException {
        return new Restorer()
                .restore(backup.toString(), cluster, RestoreOptions.DEFAULTS)
                .members();
    }
}
