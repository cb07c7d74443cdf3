package io.cairn.tools.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.client.CairnClient;
import io.cairn.client.Start;
import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

    private static List<Object> contents(OfflineStore store) throws IOException {
        CairnClient client = store.connect();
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
            assertThat(contents(peer)).isEqualTo(contents(last));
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
                Comparator.comparing(file -> file.toFile().length()));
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

    private void inspect(Path path) throws IOException {
        try (OfflineStore store = source(path).openFiles()) {
            store.inspect(1, ToolListener.NONE);
        }
    }
}
