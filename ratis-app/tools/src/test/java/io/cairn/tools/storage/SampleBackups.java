package io.cairn.tools.storage;

import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.common.snapshot.SnapshotInfo;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/** Backups with valid text files, in which each data file contains its own name. */
public final class SampleBackups {
    public static final long CLUSTER = 0xab;

    private SampleBackups() {}

    /** @param state further lines of its state file */
    public static Path make(Path root, BackupName name, long clusterId, List<String> files, String... state)
            throws IOException {
        return make(root, name, clusterId, 0, files, state);
    }

    /** Creates a backup of {@link #CLUSTER} whose revision equals its index. */
    public static Path at(Path root, long index, Instant time) throws IOException {
        return make(root, BackupNames.of(index, time), CLUSTER, index, List.of("a.sst"));
    }

    public static Path make(Path root, BackupName name, long clusterId, long index, List<String> files, String... state)
            throws IOException {
        Path backup = root.resolve(name.text());
        Files.createDirectories(backup.resolve("files"));
        List<Manifest.FileSum> sums = new ArrayList<>();
        for (String file : files) {
            Files.writeString(backup.resolve("files").resolve(file), file);
            sums.add(new Manifest.FileSum(file, file(file).size(), file(file).crc32c()));
        }
        SnapshotInfo info = new SnapshotInfo(
                1, index, Math.max(1, name.revision()), name.time().toEpochMilli(), clusterId);
        List<String> lines = new ArrayList<>(List.of("peer n1", "revision " + name.revision(), "hash 0000abcd"));
        lines.addAll(List.of(state));
        Files.write(backup.resolve("manifest"), new Manifest(info, sums).encode());
        Files.write(backup.resolve("state"), new BackupText(lines).encode());
        Files.write(
                backup.resolve("verified"),
                new BackupText(List.of("verified " + name.time().toEpochMilli())).encode());
        return backup;
    }

    static FileSum file(String name) {
        byte[] content = name.getBytes(StandardCharsets.UTF_8);
        CRC32C sum = new CRC32C();
        sum.update(content);
        return new FileSum(name, content.length, (int) sum.getValue());
    }
}
