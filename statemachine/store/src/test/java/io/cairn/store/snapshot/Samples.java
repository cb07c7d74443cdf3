package io.cairn.store.snapshot;

import io.cairn.common.concurrent.TaskGroup;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.store.snapshot.SnapshotStore.SnapshotSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/** Small snapshots for tests. */
final class Samples {
    static final long CLUSTER = 0xC0FFEE_0123456789L;

    /** RocksDB-style file names. The sizes differ, and one file is empty. */
    static final Map<String, byte[]> FILES = files();

    private Samples() {}

    private static Map<String, byte[]> files() {
        Map<String, byte[]> files = new LinkedHashMap<>();
        files.put("000012.sst", bytes("a table, a little longer than the others"));
        files.put("CURRENT", bytes("MANIFEST-000005\n"));
        files.put("EMPTY", new byte[0]);
        files.put("MANIFEST-000005", bytes("edits"));
        return files;
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static SnapshotInfo info(long term, long index) {
        return new SnapshotInfo(term, index, index / 2, 1_795_000_000_000L, CLUSTER);
    }

    static SnapshotSource source(Map<String, byte[]> files) {
        return dir -> {
            Files.createDirectory(dir);
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                Files.write(dir.resolve(file.getKey()), file.getValue());
            }
        };
    }

    static Snapshot create(SnapshotStore snapshots, long term, long index) throws IOException {
        return create(snapshots, term, index, source(FILES));
    }

    static Snapshot create(SnapshotStore snapshots, long term, long index, SnapshotSource source) throws IOException {
        return Objects.requireNonNull(snapshots.create(info(term, index), source, () -> false));
    }

    /** Corrupts one byte in place, as a faulty disk would. */
    static void flip(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 0x10;
        Files.write(file, bytes);
    }

    /** Verifies each file on the calling thread. */
    static IncomingSnapshot incoming(Path directory, Manifest manifest) throws IOException {
        return IncomingSnapshot.begin(directory, manifest, file -> {}, new TaskGroup(Runnable::run), new HashSet<>());
    }
}
