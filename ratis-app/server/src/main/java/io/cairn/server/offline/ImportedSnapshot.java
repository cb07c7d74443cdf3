package io.cairn.server.offline;

import io.cairn.etcd.snapshotfile.SnapshotReader;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.StoreOptions;
import io.cairn.statemachine.store.View;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/**
 * An {@code etcdctl snapshot save} file from Cairn or etcd, imported into a temporary store that is deleted on close.
 *
 * @param files the temporary store's files
 * @param hash etcd's HashKV at its revision
 */
record ImportedSnapshot(Path file, Path files, View.HashResult.Hash hash, ScratchDirectory scratch)
        implements RestoreInput {
    static ImportedSnapshot of(Path file, Path beside, SnapshotReader.Options options, Report report)
            throws IOException {
        ScratchDirectory scratch = new ScratchDirectory(beside);
        try {
            Path store = scratch.newPath("imported");
            Path files = SnapshotReader.read(file, options, store, report);
            return new ImportedSnapshot(file, files, hashOf(store), scratch);
        } catch (IOException | RuntimeException e) {
            scratch.close();
            throw e;
        }
    }

    private static View.HashResult.Hash hashOf(Path store) throws IOException {
        try (Store opened = Store.open(store, StoreOptions.DEFAULTS);
                View view = opened.view()) {
            return (View.HashResult.Hash) view.hash(0);
        }
    }

    @Override
    public long clusterId() {
        return 0;
    }

    @Override
    public void verifyCopy(Path copies, Path store) throws IOException {
        if (!hashOf(store).equals(hash)) {
            throw new IOException("the copy in " + copies + " is not what " + file + " holds; is the disk damaged?");
        }
    }

    @Override
    public void verify(Report report) throws IOException {
        report.put("path", file);
        report.put("revision", hash.revision());
        report.put("hash", HexFormat.of().toHexDigits(hash.hash()));
        report.put("compared", false);
        report.put("files", 1);
        report.put("bytes", Files.size(file));
        report.put("verified", System.currentTimeMillis());
    }

    @Override
    public void close() throws IOException {
        scratch.close();
    }
}
