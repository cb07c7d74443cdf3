package io.cairn.consensus.restore;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.CheckedText;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.consensus.bootstrap.InitialCluster;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.protocol.InitialMember;
import io.cairn.protocol.RestoredCluster;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Member;
import io.cairn.store.model.Restore;
import io.cairn.store.model.StoredState;
import io.cairn.store.offline.Inspection;
import io.cairn.store.offline.StoreSeeder;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The data that a restore leaves in a data directory. It stays unchanged until the cluster is bootstrapped, so an
 * interrupted bootstrap can begin again.
 */
final class RestoredStore {

    /** The checksums of the copied files, in the format of a manifest. */
    private static final String CHECKSUMS = "checksums";

    private final Path path;

    RestoredStore(Path dataDirectory) {
        this.path = dataDirectory.resolve(DataDirectory.RESTORED);
    }

    Path path() {
        return path;
    }

    Path store() {
        return path.resolve("store");
    }

    void describe(RestoredData data, List<FileSum> copied) throws IOException {
        DurableFiles.writeNew(path.resolve(CHECKSUMS), new Manifest(new SnapshotInfo(0, 0, 0, 0, 0), copied).encode());
        DurableFiles.writeNew(path.resolve(RestoredData.FILE), data.encode());
        DurableFiles.sync(store());
        DurableFiles.sync(path);
    }

    RestoredData description() throws IOException {
        return RestoredData.decode(CheckedText.read(path.resolve(RestoredData.FILE)));
    }

    /**
     * Creates the snapshot that the cluster's Raft log starts after. Joining peers receive it until a newer snapshot
     * exists.
     */
    Snapshot snapshot(RestoredCluster cluster, long clusterId, SnapshotStore snapshots) throws IOException {
        Path copy = path.resolve("copy");
        DurableFiles.delete(copy);
        StoreSeeder.link(Inspection.live(store()), copy);
        StoredState state = StoreSeeder.initialize(copy, newCluster(cluster));
        SnapshotInfo info = new SnapshotInfo(
                state.lastEntry().term(),
                state.lastEntry().index(),
                state.revision(),
                System.currentTimeMillis(),
                clusterId);
        Map<String, Integer> checksums = checksums(Inspection.live(copy));
        return Objects.requireNonNull(
                snapshots.create(info, files -> StoreSeeder.writeCheckpoint(copy, files), checksums, () -> false));
    }

    /**
     * Returns the recorded checksums of the copied files whose size is unchanged, by file name. The result is empty
     * after a restore by version 1.0.0, or if the list is corrupt. The snapshot computes the checksums of all other
     * files.
     */
    private Map<String, Integer> checksums(Path files) throws IOException {
        try {
            return Manifest.read(path.resolve(CHECKSUMS)).files().stream()
                    .filter(file -> files.resolve(file.name()).toFile().length() == file.size())
                    .collect(Collectors.toMap(FileSum::name, FileSum::crc32c));
        } catch (CorruptSnapshotException e) {
            return Map.of();
        }
    }

    private StoreSeeder.NewCluster newCluster(RestoredCluster cluster) throws IOException {
        RestoredData data = description();
        List<InitialMember> initialMembers = cluster.getFoundersList();
        return new StoreSeeder.NewCluster(
                initialMembers.stream()
                        .map(f -> new Member(
                                f.getId(), f.getName(), List.of("http://" + f.getPeerUrl()), List.of(), true))
                        .toList(),
                new Configuration(InitialCluster.participants(initialMembers), List.of()),
                new Restore(
                        data.contents().cluster(),
                        data.contents().revision(),
                        cluster.getFirstRevision(),
                        cluster.getBeganMillis()),
                data.options().markCompacted());
    }

    void delete() throws IOException {
        DurableFiles.delete(path);
    }
}
