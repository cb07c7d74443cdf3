package io.cairn.tools.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.CommittedEntry;
import io.cairn.api.admin.TimeStandstill;
import io.cairn.api.archive.ArchiveFile;
import io.cairn.tools.PointInTime;
import io.cairn.tools.ToolException;
import io.cairn.tools.storage.Archive;
import io.cairn.tools.storage.BackupAddress;
import io.cairn.tools.storage.BackupNames;
import io.cairn.tools.storage.DirectoryBackups;
import io.cairn.tools.storage.SampleBackups;
import io.cairn.tools.storage.TakeOver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** By default, entry N creates revision N at second N. */
class RestorePlannerTest {
    private static final long CLUSTER = 0xa;
    private static final long COPY = 0xb;

    @TempDir
    Path directory;

    private static Instant second(long n) {
        return Instant.parse("2026-03-01T00:00:00Z").plusSeconds(n);
    }

    private static PointInTime time(long second) {
        return new PointInTime.Time(second(second), Optional.empty());
    }

    private static PointInTime revision(long revision) {
        return new PointInTime.Revision(revision);
    }

    private static String restoredIn(long second) {
        return "restore %016x 10 1000 %d".formatted(CLUSTER, second(second).toEpochMilli());
    }

    private Path backup(long entry) throws IOException {
        return backup(CLUSTER, entry, entry);
    }

    private Path backup(long cluster, long entry, long revision, String... lineage) throws IOException {
        return SampleBackups.make(
                directory, BackupNames.of(revision, second(entry)), cluster, entry, List.of("a.sst"), lineage);
    }

    private Path archive(long first, long last) throws IOException {
        return archive(CLUSTER, first, last, last, last);
    }

    private Path archive(long cluster, long first, long last, long revision, long second) throws IOException {
        CommittedEntries entries = CommittedEntries.newBuilder()
                .setClusterId(cluster)
                .setFirstIndex(first)
                .addAllEntries(Collections.nCopies((int) (last - first + 1), CommittedEntry.getDefaultInstance()))
                .setRevision(revision)
                .setTimeMs(second(second).toEpochMilli())
                .build();
        archive(cluster).add(entries);
        return directory.resolve(Archive.directory(cluster)
                + ArchiveFile.of(entries, entries.toByteArray()).name());
    }

    private Archive archive(long cluster) {
        return new DirectoryBackups(directory).archive(cluster);
    }

    private RestorePlanner planner() throws IOException {
        return planner(directory);
    }

    private RestorePlanner planner(Path source) throws IOException {
        return RestorePlanner.of(
                new DirectoryBackups(directory),
                BackupAddress.parse(source.toString()).orElseThrow());
    }

    private void assertPlan(RestorePlan plan, Path backup, Integer... lastEntries) {
        assertEquals(backup, directory.resolve(plan.backup().name()));
        assertEquals(
                List.of(lastEntries),
                plan.files().stream().map(file -> (int) file.lastIndex()).toList());
    }

    private static void assertRefused(Executable attempt, String... parts) {
        String message = String.valueOf(assertThrows(Exception.class, attempt).getMessage());
        for (String part : parts) {
            assertTrue(message.contains(part), message);
        }
    }

    @Test
    void shouldNotTakeAPointInTimeFromADrill() throws IOException {
        backup(10);
        Path drill = backup(COPY, 30, 1030, restoredIn(20));
        archive(COPY, 31, 40, 1040, 40);

        assertRefused(() -> planner().at(time(35)), "take-over");
        assertPlan(planner(drill).at(time(35)), drill, 40);
    }

    @Test
    void shouldTakeTheLastBackupBeforeThePointInTimeAndNoFileTooMany() throws IOException {
        Path first = backup(10);
        Path second = backup(25);
        archive(5, 20);
        archive(21, 30);
        archive(31, 40);

        assertPlan(planner().at(revision(20)), first, 20);
        assertPlan(planner().at(time(20)), first, 20);
        assertPlan(planner().at(time(21)), first, 20, 30);
        assertPlan(planner().at(revision(26)), second, 30);
        assertPlan(planner().at(time(25)), second);
        assertPlan(planner().latest(), second, 30, 40);
    }

    @Test
    void shouldReplayToTheRevisionOfABackupIfItCan() throws IOException {
        Path first = backup(10);
        Path second = backup(20);
        assertPlan(planner().at(revision(20)), second);

        archive(11, 20);
        assertPlan(planner().at(revision(20)), first, 20);
        assertPlan(planner().at(revision(10)), first);
    }

    @Test
    void shouldTakeAllFilesThatEndAtTheTime() throws IOException {
        Path backup = backup(10);
        archive(11, 20);
        archive(CLUSTER, 21, 21, 20, 20);
        archive(22, 30);

        assertPlan(planner().at(time(20)), backup, 20, 21);
    }

    @Test
    void shouldReplayPastACorruptBackup() throws IOException {
        Path intact = backup(10);
        Files.delete(backup(25).resolve("files/a.sst"));
        archive(11, 30);

        assertPlan(planner().at(revision(28)), intact, 30);
    }

    @Test
    void shouldReportWhyAPointInTimeCannotBeRestoredAndWhatCan() throws IOException {
        backup(10);
        archive(11, 20);
        backup(40);
        archive(41, 50);

        String ranges = "\n  cluster a: revision 10 at " + second(10) + " to revision 20 at " + second(20)
                + "\n  cluster a: revision 40 at";
        assertRefused(() -> planner().at(revision(9)), "revision 9 cannot be restored", "before the first", ranges);
        assertRefused(() -> planner().at(time(21)), "in a gap", ranges);
        assertRefused(() -> planner().at(revision(39)), "in a gap", ranges);
        assertRefused(() -> planner().at(time(51)), "after the last write", ranges);
    }

    @Test
    void shouldRestoreOnlyThePointsInTimeOfBackupsWithoutALog() throws IOException {
        assertRefused(() -> planner().at(time(10)), "there is no intact backup in " + directory);
        Path first = backup(10);
        Path second = backup(20);

        assertPlan(planner().at(time(10)), first);
        assertPlan(planner().latest(), second);
        assertRefused(() -> planner().at(revision(15)), "only the backups themselves", "revision 20 at");
    }

    @Test
    void shouldNotDropTheLogBehindAGapAutomatically() throws IOException {
        Path backup = backup(10);
        archive(11, 20);
        archive(31, 40);

        assertRefused(() -> planner().latest(), "continues to revision 40", "entry 21", "--at=" + second(20));
        assertRefused(() -> planner().at(time(35)), "missing or corrupt");
        assertPlan(planner().at(time(20)), backup, 20);
    }

    @Test
    void shouldKnowTheRevisionsBehindAGapAndOfOtherClusters() throws IOException {
        Path named = backup(10);
        archive(31, 40);
        assertEquals(40, planner(named).highestArchivedRevision());

        backup(COPY, 50, 1000, restoredIn(45));
        archive(COPY, 51, 60, 1010, 60);
        assertEquals(1010, planner(named).highestArchivedRevision());
    }

    @Test
    void shouldReportWhatANamedBackupLeavesOut() throws IOException {
        Path named = backup(10);
        assertEquals(Optional.empty(), planner(named).archiveLeftOut());
        backup(25);
        archive(11, 30);

        assertTrue(planner(named).archiveLeftOut().orElseThrow().contains("--at=" + second(30)));
    }

    @Test
    void shouldBeginWithANamedBackup() throws IOException {
        Path named = backup(10);
        Path later = backup(25);
        archive(11, 30);

        assertPlan(planner(named).at(time(30)), named, 30);
        assertRefused(() -> planner(later).at(time(20)), "before that backup");
    }

    @Test
    void shouldRestoreAgainToAPointInTimeOfEitherClusterAfterARestore() throws IOException {
        Path old = backup(10);
        archive(11, 40);
        Path restored = backup(COPY, 50, 1000, restoredIn(45));
        archive(COPY, 51, 60, 1010, 60);

        assertPlan(planner().at(time(30)), old, 40);
        assertRefused(() -> planner().latest(), "take-over");
        TakeOver.in(new DirectoryBackups(directory)).confirm(COPY);
        assertPlan(planner().at(time(55)), restored, 60);
        assertPlan(planner().latest(), restored, 60);
    }

    @Test
    void shouldRejectAPointInTimeOnTwoLineagesUnlessOneIsNamed() throws IOException {
        Path original = backup(10);
        archive(11, 70);
        Path copy = backup(COPY, 50, 1000, restoredIn(45));
        archive(COPY, 51, 60, 1010, 60);

        assertRefused(() -> planner().at(time(55)), original + "  (cluster a)", copy + "  (cluster b)");
        assertRefused(() -> planner().latest(), "ran at the same time");
        assertPlan(planner(copy).at(time(55)), copy, 60);
        assertPlan(planner().at(revision(55)), original, 70);
    }

    @Test
    void shouldNotTakeACopyBecauseTheOriginalHasAGap() throws IOException {
        backup(10);
        backup(70);
        backup(COPY, 50, 1000, restoredIn(45));
        archive(COPY, 51, 60, 1010, 60);

        assertRefused(() -> planner().at(time(55)), "ran at the same time");
    }

    @Test
    void shouldNotTakeAnUnrelatedCluster() throws IOException {
        backup(10);
        backup(COPY, 50, 1000);
        archive(COPY, 51, 60, 1010, 60);

        assertRefused(() -> planner().at(time(55)), "unrelated");
    }

    @Test
    void shouldFeedManyFilesInOrder() throws Exception {
        backup(10);
        for (int entry = 11; entry <= 40; entry++) {
            archive(entry, entry);
        }
        try (ArchiveReader feed = new ArchiveReader(archive(CLUSTER), planner().latest())) {
            for (int entry = 11; entry <= 40; entry++) {
                assertEquals(entry, feed.next().getFirstIndex());
            }
        }
    }

    @Test
    void shouldReportHowFarTheLogIsIntactAndRememberACutFile() throws IOException {
        Path backup = backup(10);
        archive(11, 20);
        Path cut = Files.write(archive(21, 30), new byte[3]);
        ToolException failure;
        try (ArchiveReader feed = new ArchiveReader(archive(CLUSTER), planner().latest())) {
            feed.next();
            failure = assertThrows(ToolException.class, feed::next);
        }

        assertTrue(failure.getMessage().contains(cut + ": "), failure.getMessage());
        assertTrue(failure.getMessage().endsWith("--at=" + second(20) + " restores up to revision 20"));
        assertRefused(() -> planner().latest(), "entry 21 is missing or corrupt");
        assertPlan(planner().at(time(20)), backup, 20);
    }

    @Test
    void shouldRereadAFileAfterATemporaryReadError() throws IOException {
        Path backup = backup(10);
        Path file = archive(11, 20);
        Path intact = Files.move(file, directory.resolve("intact"));
        Files.createSymbolicLink(file, file);
        try (ArchiveReader feed = new ArchiveReader(archive(CLUSTER), planner().latest())) {
            assertRefused(feed::next, "cannot be read");
        }
        IOException rerun = assertThrows(IOException.class, () -> planner().latest());

        Files.delete(file);
        Files.move(intact, file);

        assertPlan(planner().latest(), backup, 20);
        assertEquals(1, archive(CLUSTER).after(10, last -> false).size(), "the marker is removed");
        assertTrue(rerun.getMessage().contains("retry once it is readable"), rerun.getMessage());
    }

    @Test
    void shouldRejectARevisionAtWhichLogsContinued() throws IOException {
        Path first = backup(CLUSTER, 10, 1, "sequence 5");
        backup(CLUSTER, 20, 1, "sequence 5");
        assertPlan(planner().at(revision(1)), first);

        backup(CLUSTER, 30, 1, "sequence 6");

        assertRefused(() -> planner().at(revision(1)), "revision 1 is ambiguous", "LOG@POSITION");
    }

    @Test
    void shouldRejectTheTimesOfAClockStallButOnlyForItsOwnCluster() throws IOException {
        backup(10);
        archive(11, 20);
        archive(CLUSTER)
                .add(CommittedEntries.newBuilder()
                        .setClusterId(CLUSTER)
                        .setFirstIndex(21)
                        .addEntries(CommittedEntry.getDefaultInstance())
                        .setRevision(21)
                        .setTimeMs(second(20).toEpochMilli())
                        .addStandstills(TimeStandstill.newBuilder()
                                .setEarliestMs(second(15).toEpochMilli())
                                .setLatestMs(Long.MAX_VALUE)
                                .setFirstRevision(20)
                                .setLastRevision(21))
                        .build());
        Path successor = backup(COPY, 100, 1000, restoredIn(50));
        archive(COPY, 101, 110, 1010, 110);
        TakeOver.in(new DirectoryBackups(directory)).confirm(COPY);

        assertRefused(() -> planner().at(time(16)), "is ambiguous", "the revisions 20 to 21");
        assertRefused(() -> planner().at(time(25)), "is ambiguous");
        assertEquals(1, planner().at(time(14)).files().size());
        assertPlan(planner().at(time(105)), successor, 110);
    }
}
