package io.cairn.tools.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.client.CairnClient;
import io.cairn.client.Start;
import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import io.cairn.store.offline.Inspection;
import io.cairn.store.state.MetaRows;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/** Reads what the real builds of all releases have saved. */
@Tag("thorough")
class OfflineSourceTest {
    @TempDir
    Path directory;

    @TempDir
    Path staging;

    static List<String> versions() throws IOException {
        return SavedRelease.versions();
    }

    private OfflineSource source(Path path) {
        return new OfflineSource(
                path.toString(),
                RestoreOptions.DEFAULTS.machine(ReplayMachine.KEPT),
                new Staging(staging),
                ToolListener.NONE);
    }

    private Map<Path, Object> files() throws IOException {
        Map<Path, Object> attributes = new TreeMap<>();
        try (Stream<Path> all = Files.walk(directory)) {
            for (Path path : all.toList()) {
                attributes.put(path, Files.readAttributes(path, "unix:size,lastModifiedTime,ctime,nlink"));
            }
        }
        return attributes;
    }

    private Path snapshot() throws IOException {
        return DurableFiles.list(directory.resolve("data/snapshots")).stream()
                .filter(SavedBackup::isSnapshot)
                .findFirst()
                .orElseThrow();
    }

    private static List<Object> contents(CairnClient client) {
        List<Object> all = new ArrayList<>(client.logs("").read(Start.OLDEST).toList());
        assertThat(all).isNotEmpty();
        all.addAll(
                client.machineAdmin().keys(Bytes.EMPTY, Bytes.EMPTY, 0, false).keys());
        return all;
    }

    @ParameterizedTest
    @MethodSource("versions")
    void shouldReadEachKindOfSourceAndChangeNothing(String version) throws Exception {
        SavedRelease.unpack(version, directory);
        Map<Path, Object> before = files();

        for (Path path : List.of(
                snapshot(), directory.resolve("data"), directory.resolve("backups"), directory.resolve("last"))) {
            try (OfflineStore store = source(path).openFiles()) {
                assertThat(store.inspect(1, ToolListener.NONE).members()).isNotEmpty();
            }
        }
        try (OfflineStore peer = source(directory.resolve("data")).open();
                OfflineStore last = source(directory.resolve("last")).open()) {
            assertThat(peer.read(OfflineSourceTest::contents)).isEqualTo(last.read(OfflineSourceTest::contents));
        }
        List<ArchivedStep> steps = new ArrayList<>();
        new ArchivedHistory(source(directory.resolve("backups")), 0, Long.MAX_VALUE).steps(steps::add);

        assertThat(steps).extracting(ArchivedStep::index).isSorted();
        assertThat(steps.stream().flatMap(step -> step.writes().stream()).map(ArchivedStep.Write::target))
                .contains(ArchivedStep.Target.values());
        assertThat(files()).isEqualTo(before);
        assertThat(staging).isEmptyDirectory();
    }

    @Test
    void shouldNameWhatIsWrongWithASnapshot() throws Exception {
        SavedRelease.unpack("2.0.0", directory);
        Path snapshot = snapshot();
        assertThatThrownBy(
                        () -> new BackupVerifier(new Staging(staging), ToolListener.NONE).verify(snapshot.toString()))
                .hasMessageContaining("is a peer's snapshot, not a backup");

        Path largest = Collections.max(
                DurableFiles.list(snapshot.resolve("files")),
                Comparator.comparingLong(file -> file.toFile().length()));
        byte[] content = Files.readAllBytes(largest);
        content[content.length / 2] ^= 1;
        Files.write(largest, content);
        Map<Path, Object> before = files();
        assertThatThrownBy(() -> inspect(snapshot))
                .hasMessageContainingAll("is corrupt", largest.getFileName().toString());
        assertThatThrownBy(() -> inspect(directory.resolve("data/raft"))).hasMessageContaining("there is no backup in");
        assertThatThrownBy(() -> inspect(directory.resolve("missing"))).hasMessageContaining("does not exist");
        assertThat(files()).isEqualTo(before);
        assertThat(staging).isEmptyDirectory();
    }

    @Test
    void shouldNameTheSnapshotWhoseCorruptionAReadFinds() throws Exception {
        SavedRelease.unpack("2.0.0", directory);
        Path snapshot = snapshot();
        try (OfflineStore store = source(snapshot).open()) {
            for (Path file : DurableFiles.list(snapshot.resolve("files"))) {
                Files.write(file, new byte[(int) Files.size(file)], StandardOpenOption.WRITE);
            }
            assertThatThrownBy(() -> store.read(OfflineSourceTest::contents))
                    .hasMessageStartingWith(snapshot + " is corrupt: ");
        }
    }

    @Test
    void shouldSayThatAStoreIsOfANewerRelease() throws Exception {
        SavedRelease.unpack("2.0.0", directory);
        Path data = directory.resolve("data");
        inspect(data);
        String live = Inspection.live(data.resolve("store")).toString();
        List<ColumnFamilyDescriptor> families;
        try (Options options = new Options()) {
            families = RocksDB.listColumnFamilies(options, live).stream()
                    .map(ColumnFamilyDescriptor::new)
                    .toList();
        }
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (RocksDB database = RocksDB.open(live, families, handles);
                FlushOptions flush = new FlushOptions()) {
            for (ColumnFamilyHandle family : handles) {
                if (Bytes.unsafeWrap(family.getName()).text().equals("meta")) {
                    database.put(family, MetaRows.FORMAT_ROW, new byte[] {99});
                    database.flush(flush, family);
                }
            }
        }

        assertThatThrownBy(() -> inspect(data)).hasMessageContainingAll(data + " has format 99", "or a newer one");
    }

    private void inspect(Path path) throws IOException {
        try (OfflineStore store = source(path).openFiles()) {
            store.inspect(1, ToolListener.NONE);
        }
    }
}
