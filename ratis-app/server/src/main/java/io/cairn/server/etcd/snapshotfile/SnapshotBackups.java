package io.cairn.server.etcd.snapshotfile;

import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.etcd.snapshotfile.BackupSource.PinnedFiles;
import io.cairn.store.View;
import io.cairn.store.keys.HashResult;
import io.cairn.store.model.Restore;
import io.cairn.store.model.StoredState;
import io.cairn.store.offline.Inspection;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import io.cairn.store.snapshot.SnapshotStore.Pin;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Provides backups of the live store in two forms. {@link #open} builds an etcd snapshot file from a read-only
 * {@link View} of the store. {@link #pinFiles} takes a snapshot and pins its files, so that they are not deleted while
 * they are read.
 */
public final class SnapshotBackups implements BackupSource {
    /**
     * The maximum number of attempts to pin a snapshot. Several attempts may be needed, because a concurrent snapshot
     * may retire the newest snapshot before it is pinned.
     */
    private static final int TRIES = 3;

    private final SnapshotStore snapshotFiles;
    private final SnapshotControl snapshots;
    private final Supplier<View> views;
    private final Consumer<String> verifyFile;

    /**
     * @param views the views of the live state
     * @param verifyFile reads a file of the live store, and throws a {@link io.cairn.store.model.FaultException} if it is corrupt
     */
    public SnapshotBackups(
            SnapshotStore snapshotFiles, SnapshotControl snapshots, Supplier<View> views, Consumer<String> verifyFile) {
        this.verifyFile = verifyFile;
        this.snapshotFiles = snapshotFiles;
        this.snapshots = snapshots;
        this.views = views;
    }

    @Override
    public CompletableFuture<Backup> open() {
        return CompletableFuture.completedFuture(new SnapshotFile(views.get()));
    }

    /** Retries with a newer snapshot if a compaction happens between taking the snapshot and the view. */
    @Override
    public CompletableFuture<PinnedFiles> pinFiles() {
        return pinFiles(TRIES);
    }

    private CompletableFuture<PinnedFiles> pinFiles(int tries) {
        return snapshots.createWithoutPurge().thenCompose(created -> {
            Pin pin = pinNewest();
            StoredState state;
            try {
                state = Inspection.of(pin.snapshot().files()).state();
            } catch (IOException | RuntimeException e) {
                pin.close();
                return CompletableFuture.failedFuture(e);
            }
            View view = views.get();
            boolean fits = view.compactedRevision() == state.compactedRevision() && view.revision() >= state.revision();
            if (fits) {
                return CompletableFuture.completedFuture(new PinnedSnapshot(this, pin, state, view));
            }
            view.close();
            pin.close();
            return tries > 1 ? pinFiles(tries - 1) : CompletableFuture.failedFuture(notReady());
        });
    }

    private static UnavailableException notReady() {
        return new UnavailableException(UnavailableException.Reason.NOT_READY);
    }

    private Pin pinNewest() {
        for (int i = 0; i < TRIES; i++) {
            Snapshot newest = snapshotFiles.newest();
            @Nullable Pin pin = newest == null ? null : snapshotFiles.pin(newest);
            if (pin != null) {
                return pin;
            }
        }
        throw notReady();
    }

    /**
     * A pinned snapshot and a view of the live store. Both have the same compacted revision, so the snapshot's hash can
     * be computed from the view.
     */
    private record PinnedSnapshot(SnapshotBackups owner, Pin pin, StoredState state, View view) implements PinnedFiles {
        @Override
        public Manifest manifest() {
            return pin.snapshot().manifest();
        }

        @Override
        public List<Restore> lineage() {
            return view.lineage();
        }

        @Override
        public long timeMillis() {
            return view.timeMillis();
        }

        @Override
        public long sequence() {
            return view.logs().lastSequence();
        }

        @Override
        public int clusterVersion() {
            return view.versions().cluster();
        }

        @Override
        public int hash() {
            return ((HashResult.Hash) view.hash(state.revision())).hash();
        }

        @Override
        public void releaseState() {
            view.close();
        }

        @Override
        public byte[] read(String file, long offset, int length) throws IOException {
            return owner.snapshotFiles.read(pin.snapshot(), file, offset, length);
        }

        @Override
        public void corruptionFound(CorruptSnapshotException found) {
            owner.verifyFile.accept(found.file());
            owner.snapshots.replace(pin.snapshot(), found);
        }

        @Override
        public void close() {
            view.close();
            pin.close();
        }
    }
}
