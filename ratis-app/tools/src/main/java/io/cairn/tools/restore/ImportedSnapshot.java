package io.cairn.tools.restore;

import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.server.etcd.snapshotfile.ImportListener;
import io.cairn.server.etcd.snapshotfile.SnapshotReader;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.keys.HashResult;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * An {@code etcdctl snapshot save} file from Cairn or etcd, imported into a temporary store that is deleted on close.
 *
 * @param files the temporary store's files
 * @param hash etcd's HashKV at the snapshot's revision
 */
record ImportedSnapshot(Path file, Path files, HashResult.Hash hash, ScratchDirectory scratch) implements RestoreInput {
    static ImportedSnapshot of(Path file, Path sibling, SnapshotReader.Options options, ToolListener listener)
            throws IOException {
        ScratchDirectory scratch = new ScratchDirectory(sibling);
        try {
            Path store = scratch.newPath("imported");
            Path files = SnapshotReader.read(file, options, store, new Relay(listener));
            return new ImportedSnapshot(file, files, hashOf(store), scratch);
        } catch (IOException | RuntimeException e) {
            scratch.close();
            throw e;
        }
    }

    private static HashResult.Hash hashOf(Path store) throws IOException {
        try (Store opened = Store.open(store, StoreOptions.DEFAULTS);
                View view = opened.view()) {
            return (HashResult.Hash) view.hash(0);
        }
    }

    @Override
    public long clusterId() {
        return 0;
    }

    @Override
    public void verifyCopy(List<FileSum> copied, Path store) throws IOException {
        if (!hashOf(store).equals(hash)) {
            throw new IOException("the copy in " + store + " differs from " + file + "; check the disk for faults");
        }
    }

    @Override
    public VerifiedBackup verify() throws IOException {
        return new VerifiedBackup(
                file.toString(),
                hash.revision(),
                hash.hash(),
                false,
                1,
                Files.size(file),
                Instant.ofEpochMilli(System.currentTimeMillis()));
    }

    @Override
    public void close() throws IOException {
        scratch.close();
    }

    private record Relay(ToolListener listener) implements ImportListener {
        @Override
        public void warn(String text) {
            listener.warn(text);
        }

        @Override
        public void progress(String step, long done, long total) {
            listener.progress(step, done, total);
        }
    }
}
