package io.cairn.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.tools.PointInTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupChoiceTest {
    @TempDir
    Path directory;

    private Path backup(long cluster, long revision, int day, String... lineage) throws IOException {
        BackupName name = BackupName.parse("%019d_202603%02dT120000.000Z".formatted(revision, day))
                .orElseThrow();
        return SampleBackups.make(directory, name, cluster, List.of("a.sst"), lineage);
    }

    private static String restored(long from, int day) {
        long millis = Instant.parse("2026-03-%02dT00:00:00Z".formatted(day)).toEpochMilli();
        return "restore %016x 5 1000 %d".formatted(from, millis);
    }

    /** Returns the alternative backups that the error message suggests. */
    private List<Path> refusal(String reason) {
        String message = String.valueOf(assertThrows(IOException.class, () -> RestoreSource.local(directory))
                .getMessage());
        assertTrue(message.contains(reason), message);
        return message.lines()
                .skip(1)
                .map(line -> Path.of(line.strip().split("  ")[0]))
                .toList();
    }

    @Test
    void shouldTakeTheLatestRestoreAndNotOneThatWasAbandoned() throws IOException {
        backup(1, 5, 1);
        backup(1, 25, 2);
        backup(2, 1029, 3, restored(1, 3));
        Path latest = backup(3, 2004, 4, restored(1, 4));
        takeOver(3);

        assertEquals(new RestoreSource(latest, 2004), RestoreSource.local(directory));
    }

    @Test
    void shouldNotTakeADrillForTheSuccessorOfAStoppedCluster() throws IOException {
        Path production = backup(1, 5, 1);
        Path drill = backup(2, 1029, 3, restored(1, 2));

        assertEquals(List.of(production, drill), refusal("cairn backup take-over " + directory + " 2"));
    }

    @Test
    void shouldWithdrawAMistakenTakeOverWhenTheOriginalIsConfirmed() throws IOException {
        Path production = backup(1, 5, 1);
        Path drill = backup(2, 1029, 3, restored(1, 2));
        takeOver(2);
        takeOver(1);

        assertEquals(List.of(production, drill), refusal("cairn backup take-over " + directory + " 2"));
    }

    private void takeOver(long cluster) throws IOException {
        TakeOver.in(new DirectoryBackups(directory)).confirm(cluster);
    }

    @Test
    void shouldRequireANewTakeOverAfterEachRestore() throws IOException {
        backup(1, 5, 1);
        Path successor = backup(2, 1029, 3, restored(1, 2));
        takeOver(2);
        assertEquals(successor, RestoreSource.local(directory).path());

        backup(3, 2004, 5, restored(2, 4), restored(1, 2));
        refusal("take-over " + directory + " 3");
    }

    @Test
    void shouldNotTakeADrillOfAnAncestorWhoseBackupsAreGone() throws IOException {
        backup(2, 1029, 3, restored(1, 2));
        backup(3, 2004, 5, restored(1, 4));

        refusal("take-over " + directory + " 3");
    }

    @Test
    void shouldNeedNoTakeOverOfALocationOfItsOwn() throws IOException {
        Path only = backup(2, 1029, 3, restored(1, 2));

        assertEquals(only, RestoreSource.local(directory).path());
    }

    @Test
    void shouldTakeTheLongerLogAmongEqualRevisionsRegardlessOfTheClock() throws IOException {
        Path longer =
                SampleBackups.make(directory, BackupNames.of(5, "2026-03-01T12:00:00Z"), 1, 900, List.of("a.sst"));
        backup(1, 5, 2);

        assertEquals(longer, RestoreSource.local(directory).path());
    }

    @Test
    void shouldKnowTheHighestRevisionAlongsideANamedBackup() throws IOException {
        Path named = backup(1, 5, 1);
        Files.delete(backup(2, 1029, 3, restored(1, 3)).resolve("state"));

        assertEquals(new RestoreSource(named, 1029), RestoreSource.local(named));
    }

    @Test
    void shouldNotMistakeACopyForTheClusterThatContinued() throws IOException {
        backup(1, 5, 1);
        Path copy = backup(2, 1029, 3, restored(1, 2));
        Path original = backup(1, 25, 4);

        assertEquals(List.of(original, copy), refusal("ran at the same time"));
        assertEquals(original, RestoreSource.local(original).path());
    }

    @Test
    void shouldNotChooseAmongUnrelatedClusters() throws IOException {
        Path one = backup(1, 5, 1, restored(0, 1));
        Path other = backup(2, 1029, 3, restored(0, 2));

        assertEquals(List.of(one, other), refusal("unrelated"));
    }

    @Test
    void shouldNotFallBackToAnOlderBackupAutomatically() throws IOException {
        Path older = backup(1, 5, 1);
        Files.delete(backup(1, 25, 2).resolve("files/a.sst"));

        assertEquals(List.of(older), refusal("is corrupt (a.sst: is missing)"));
    }

    private Path firstAfter(String point) throws IOException {
        BackupStore store = new DirectoryBackups(directory);
        BackupChoice choice = new BackupChoice(store, store.list());
        return directory.resolve(choice.firstAfter(PointInTime.parse(point, Clock.fixed(Instant.MAX, ZoneOffset.UTC)))
                .name());
    }

    @Test
    void shouldLookForAPointInTimeInTheFirstBackupAfterIt() throws IOException {
        backup(1, 5, 1);
        Path second = backup(1, 25, 2);
        backup(1, 45, 3);

        assertEquals(second, firstAfter("6"));
        assertEquals(second, firstAfter("25"));
        assertEquals(second, firstAfter("2026-03-01T13:00Z"));
        assertTrue(assertThrows(IOException.class, () -> firstAfter("46"))
                .getMessage()
                .contains("from 46 or later"));
        backup(2, 1029, 4);
        assertTrue(assertThrows(IOException.class, () -> firstAfter("6"))
                .getMessage()
                .contains("unrelated"));
    }

    @Test
    void shouldFailWhenThereIsNoBackup() {
        assertEquals(List.of(), refusal("there is no backup in " + directory));
    }
}
