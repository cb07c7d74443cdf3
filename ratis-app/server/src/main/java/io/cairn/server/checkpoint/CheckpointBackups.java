package io.cairn.server.checkpoint;

import io.cairn.server.contract.BackupSource;
import io.cairn.server.contract.BackupSource.Kept;
import io.cairn.server.contract.SnapshotControl;
import io.cairn.server.contract.Unavailable;
import io.cairn.server.snapshotfile.SnapshotFile;
import io.cairn.statemachine.Restore;
import io.cairn.statemachine.checkpoint.Checkpoint;
import io.cairn.statemachine.checkpoint.Checkpoints;
import io.cairn.statemachine.checkpoint.Checkpoints.Pin;
import io.cairn.statemachine.checkpoint.Manifest;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoredState;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Backups of the live state: a single file built from a view, or a checkpoint that is pinned while it is read. */
public final class CheckpointBackups implements BackupSource {
    /** A concurrent checkpoint may retire the newest one between two steps here. */
    private static final int TRIES = 3;

    private final Checkpoints checkpoints;
    private final SnapshotControl snapshots;
    private final Supplier<View> views;

    /** @param views of the live state */
    public CheckpointBackups(Checkpoints checkpoints, SnapshotControl snapshots, Supplier<View> views) {
        this.checkpoints = checkpoints;
        this.snapshots = snapshots;
        this.views = views;
    }

    @Override
    public CompletableFuture<Backup> open() {
        return CompletableFuture.completedFuture(new SnapshotFile(views.get()));
    }

    /** Retries with a newer checkpoint if a compaction happens between taking the checkpoint and the view. */
    @Override
    public CompletableFuture<Kept> keep() {
        return keep(TRIES);
    }

    private CompletableFuture<Kept> keep(int tries) {
        return snapshots.create().thenCompose(created -> {
            Pin pin = pinNewest();
            StoredState state;
            try {
                state = Store.readState(pin.checkpoint().files());
            } catch (IOException | RuntimeException e) {
                pin.close();
                return CompletableFuture.failedFuture(e);
            }
            View view = views.get();
            boolean fits = view.compactedRevision() == state.compactedRevision() && view.revision() >= state.revision();
            if (fits) {
                return CompletableFuture.completedFuture(new KeptCheckpoint(checkpoints, pin, state, view));
            }
            view.close();
            pin.close();
            return tries > 1 ? keep(tries - 1) : CompletableFuture.failedFuture(notReady());
        });
    }

    private static Unavailable notReady() {
        return new Unavailable(Unavailable.Reason.NOT_READY);
    }

    private Pin pinNewest() {
        for (int i = 0; i < TRIES; i++) {
            Checkpoint newest = checkpoints.newest();
            @Nullable Pin pin = newest == null ? null : checkpoints.pin(newest);
            if (pin != null) {
                return pin;
            }
        }
        throw notReady();
    }

    /** A pinned checkpoint and a live view with the same compacted revision, so their hashes are comparable. */
    record KeptCheckpoint(Checkpoints checkpoints, Pin pin, StoredState state, View view) implements Kept {
        @Override
        public Manifest manifest() {
            return pin.checkpoint().manifest();
        }

        @Override
        public List<Restore> lineage() {
            return view.lineage();
        }

        @Override
        public int hash() {
            return ((View.HashResult.Hash) view.hash(state.revision())).hash();
        }

        @Override
        public byte[] read(String file, long offset, int length) throws IOException {
            return checkpoints.read(pin.checkpoint(), file, offset, length);
        }

        @Override
        public void close() {
            view.close();
            pin.close();
        }
    }
}
