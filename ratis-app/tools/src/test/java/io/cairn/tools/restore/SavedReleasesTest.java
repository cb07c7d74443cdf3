package io.cairn.tools.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.store.Store;
import io.cairn.store.offline.Inspection;
import io.cairn.store.offline.StoreSeeder;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.tools.ToolListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that this build keeps every row that a release has stored, and never changes the outcome of a command that a
 * release has committed. All expected values come from the real build of the release.
 */
@Tag("thorough")
class SavedReleasesTest {
    /** The beginnings of rows in the dump, by the first release that stores them. */
    private static final Map<String, Map<String, String>> KINDS_BY_RELEASE = Map.of(
            "1.0.0",
            Map.of(
                    "leases", "lease ",
                    "users", "meta auth.user",
                    "sessions", "meta session",
                    "records", "records d",
                    "cursors", "default ul",
                    "idempotency keys", "default i",
                    "stored code", "default c",
                    "pending timers", "default t"),
            "1.1.0",
            Map.of(
                    "a typed state machine", "default kbill/",
                    "failed timers", "default f",
                    "the cursor of a consumer", "default upjob/%00workers"),
            "1.2.0",
            Map.of("claimed shards", "default upjob/%00workers%00%03"),
            "2.0.0",
            Map.of(
                    "records in commit order", "commit-order j",
                    "expiring records", "expiring h",
                    "tags", "default r",
                    "a cursor on a tag", "default upuser/%00audit",
                    "the retention of a prefix", "default R",
                    "a queue", "default Q",
                    "a job that waits", "default J",
                    "a delayed append", "default D",
                    "the timer of a delayed append", "default T"),
            "2.1.0",
            Map.of("an imported key", "default kaccount/cy", "a reserved cursor", "default ulparcels"));

    @TempDir
    Path directory;

    @TempDir
    Path stores;

    static List<String> versions() throws IOException {
        return SavedRelease.versions();
    }

    /** The running checksum covers all rows that an entry and its predecessors wrote, including those deleted later. */
    @ParameterizedTest
    @MethodSource("versions")
    void shouldComputeTheChecksumsAndRowsOfTheReleaseFromItsRaftLog(String version) throws Exception {
        SavedRelease release = SavedRelease.unpack(version, directory);
        Map<Long, Integer> expected = new TreeMap<>();
        upToLast(release).stream()
                .filter(part -> part.getStateIndex() == lastIndex(part))
                .forEach(part -> expected.put(part.getStateIndex(), part.getChecksum()));
        Map<Long, Integer> computed = new HashMap<>();

        List<String> rows = replay(release, scratch(), store -> {
            try (var view = store.view()) {
                computed.put(view.lastEntry().index(), view.checksum());
            }
        });

        assertThat(expected).hasSizeGreaterThan(20);
        expected.forEach((index, checksum) -> assertThat(computed.get(index))
                .as("the checksum after entry %d", index)
                .isEqualTo(checksum));
        assertSameRows(release, rows, "the replay");
    }

    @ParameterizedTest
    @MethodSource("versions")
    void shouldReachTheRowsOfTheReleaseFromEachOfItsDatabases(String version) throws Exception {
        SavedRelease release = SavedRelease.unpack(version, directory);

        assertThat(release.databases()).hasSizeGreaterThanOrEqualTo(5);
        for (Path database : release.databases()) {
            Path store = scratch();
            StoreSeeder.copy(database, store);
            assertSameRows(release, replay(release, store, applied -> {}), directory.relativize(database));
        }
    }

    /** Guards against saved data that lacks a feature, for which the other tests would pass without checking it. */
    @ParameterizedTest
    @MethodSource("versions")
    void shouldHaveEveryKindOfRow(String version) throws Exception {
        List<String> rows = RowDump.of(SavedRelease.unpack(version, directory).last());

        KINDS_BY_RELEASE.forEach((since, kinds) ->
                kinds.forEach((kind, prefix) -> assertThat(rows.stream().anyMatch(row -> row.startsWith(prefix)))
                        .as("whether %s has %s", version, kind)
                        .isEqualTo(version.compareTo(since) >= 0)));
    }

    private static void assertSameRows(SavedRelease release, List<String> rows, Object source) throws Exception {
        assertThat(comparable(rows))
                .as("the rows of %s", source)
                .containsExactlyElementsOf(comparable(RowDump.of(release.last())));
    }

    /**
     * Leaves out the two rows that the Raft log does not determine. They are the size of a record file of 1.1.0, which is
     * converted, and the text in which a peer describes a stalled command.
     */
    private static List<String> comparable(List<String> rows) {
        return rows.stream()
                .filter(row -> !row.startsWith("meta local.record-file.") && !row.startsWith("default nreason = "))
                .toList();
    }

    /** Opens a store, applies the entries that it lacks with the stored state machine code, and returns its rows. */
    private List<String> replay(SavedRelease release, Path files, Consumer<Store> observer) throws Exception {
        List<CommittedEntries> log = upToLast(release);
        Iterator<CommittedEntries> parts = log.iterator();
        Path checkpoint = scratch();
        try (Store store = Store.open(files, StoreOptions.DEFAULTS)) {
            new ArchiveReplay(parts::next, log.size(), Optional.empty(), false, observer::accept)
                    .replay(store, ReplayMachine.KEPT.drivers(), ToolListener.NONE);
            store.writeCheckpoint(checkpoint);
        }
        return RowDump.of(checkpoint);
    }

    /** Returns the Raft log up to the entry of the final state. */
    private static List<CommittedEntries> upToLast(SavedRelease release) throws IOException {
        long last = Inspection.of(release.last()).state().lastEntry().index();
        return release.raftLog().stream()
                .filter(part -> lastIndex(part) <= last)
                .toList();
    }

    private static long lastIndex(CommittedEntries part) {
        return part.getFirstIndex() + part.getEntriesCount() - 1;
    }

    private Path scratch() throws IOException {
        return Files.createTempDirectory(stores, "store").resolve("files");
    }
}
