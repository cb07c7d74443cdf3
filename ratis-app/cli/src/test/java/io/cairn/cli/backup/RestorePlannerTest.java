package io.cairn.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.admin.CommittedEntry;
import io.cairn.api.shipping.ShippedFile;
import io.cairn.cli.CommandLineRun;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Moment;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Unless a test says otherwise, entry N makes revision N in second N. */
class RestorePlannerTest {
    private static final long CLUSTER = 0xa;
    private static final long COPY = 0xb;

    @TempDir
    Path directory;

    private static Instant second(long n) {
        return Instant.parse("2026-03-01T00:00:00Z").plusSeconds(n);
    }

    private static Moment time(long second) {
        return new Moment.Time(second(second), Optional.empty());
    }

    private static Moment revision(long revision) {
        return new Moment.Revision(revision);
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

    private Path ship(long first, long last) throws IOException {
        return ship(CLUSTER, first, last, last, last);
    }

    private Path ship(long cluster, long first, long last, long revision, long second) throws IOException {
        CommittedEntries entries = CommittedEntries.newBuilder()
                .setClusterId(cluster)
                .setFirstIndex(first)
                .addAllEntries(Collections.nCopies((int) (last - first + 1), CommittedEntry.getDefaultInstance()))
                .setRevision(revision)
                .setTimeMs(second(second).toEpochMilli())
                .build();
        log(cluster).add(entries);
        return directory.resolve(LogFolder.path(cluster)
                + ShippedFile.of(entries, entries.toByteArray()).name());
    }

    private LogArchive log(long cluster) {
        return new DirectoryBackups(directory).log(cluster);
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
    void shouldTakeTheLastBackupBeforeTheMomentAndNoFileTooMany() throws IOException {
        Path first = backup(10);
        Path second = backup(25);
        ship(5, 20);
        ship(21, 30);
        ship(31, 40);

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

        ship(11, 20);
        assertPlan(planner().at(revision(20)), first, 20);
        assertPlan(planner().at(revision(10)), first);
    }

    @Test
    void shouldTakeAllFilesThatEndAtTheTime() throws IOException {
        Path backup = backup(10);
        ship(11, 20);
        ship(CLUSTER, 21, 21, 20, 20);
        ship(22, 30);

        assertPlan(planner().at(time(20)), backup, 20, 21);
    }

    @Test
    void shouldReplayPastACorruptBackup() throws IOException {
        Path intact = backup(10);
        Files.delete(backup(25).resolve("files/a.sst"));
        ship(11, 30);

        assertPlan(planner().at(revision(28)), intact, 30);
    }

    @Test
    void shouldSayWhyAMomentCannotBeRestoredAndWhatCan() throws IOException {
        backup(10);
        ship(11, 20);
        backup(40);
        ship(41, 50);

        String ranges = "\n  cluster a: revision 10 at " + second(10) + " to revision 20 at " + second(20)
                + "\n  cluster a: revision 40 at";
        assertRefused(() -> planner().at(revision(9)), "revision 9 cannot be restored", "before the first", ranges);
        assertRefused(() -> planner().at(time(21)), "in a gap", ranges);
        assertRefused(() -> planner().at(revision(39)), "in a gap", ranges);
        assertRefused(() -> planner().at(time(51)), "after the last write", ranges);
    }

    @Test
    void shouldRestoreOnlyTheMomentsOfBackupsWithoutALog() throws IOException {
        assertRefused(() -> planner().at(time(10)), "there is no intact backup in " + directory);
        Path first = backup(10);
        Path second = backup(20);

        assertPlan(planner().at(time(10)), first);
        assertPlan(planner().latest(), second);
        assertRefused(() -> planner().at(revision(15)), "only the backups' own moments", "revision 20 at");
    }

    @Test
    void shouldNotDropTheLogBehindAGapByItself() throws IOException {
        Path backup = backup(10);
        ship(11, 20);
        ship(31, 40);

        assertRefused(() -> planner().latest(), "goes on to revision 40", "entry 21", "--at=" + second(20));
        assertRefused(() -> planner().at(time(35)), "missing or damaged");
        assertPlan(planner().at(time(20)), backup, 20);
    }

    @Test
    void shouldKnowTheRevisionsBehindAGapAndOfOtherClusters() throws IOException {
        Path named = backup(10);
        ship(31, 40);
        assertEquals(40, planner(named).highestShippedRevision());

        backup(COPY, 50, 1000, restoredIn(45));
        ship(COPY, 51, 60, 1010, 60);
        assertEquals(1010, planner(named).highestShippedRevision());
    }

    @Test
    void shouldSayWhatANamedBackupLeavesOutAndBeginWithIt() throws IOException {
        Path named = backup(10);
        assertEquals(Optional.empty(), planner(named).logLeftOut());
        Path later = backup(25);
        ship(11, 30);

        assertTrue(planner(named).logLeftOut().orElseThrow().contains("--at=" + second(30)));
        assertPlan(planner(named).at(time(30)), named, 30);
        assertRefused(() -> planner(later).at(time(20)), "before that backup");
    }

    @Test
    void shouldRestoreAgainToAMomentOfEitherClusterAfterARestore() throws IOException {
        Path old = backup(10);
        ship(11, 40);
        Path restored = backup(COPY, 50, 1000, restoredIn(45));
        ship(COPY, 51, 60, 1010, 60);

        assertPlan(planner().at(time(30)), old, 40);
        assertPlan(planner().at(time(55)), restored, 60);
        assertPlan(planner().latest(), restored, 60);
    }

    @Test
    void shouldRefuseAMomentOnTwoLineagesUnlessOneIsNamed() throws IOException {
        Path original = backup(10);
        ship(11, 70);
        Path copy = backup(COPY, 50, 1000, restoredIn(45));
        ship(COPY, 51, 60, 1010, 60);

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
        ship(COPY, 51, 60, 1010, 60);

        assertRefused(() -> planner().at(time(55)), "ran at the same time");
    }

    @Test
    void shouldNotTakeAnUnrelatedCluster() throws IOException {
        backup(10);
        backup(COPY, 50, 1000);
        ship(COPY, 51, 60, 1010, 60);

        assertRefused(() -> planner().at(time(55)), "unrelated");
    }

    @Test
    void shouldFeedManyFilesInOrder() throws Exception {
        backup(10);
        for (int entry = 11; entry <= 40; entry++) {
            ship(entry, entry);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        new LogFeed(log(CLUSTER), planner().latest()).writeTo(out);

        InputStream in = new ByteArrayInputStream(out.toByteArray());
        for (int entry = 11; entry <= 40; entry++) {
            assertEquals(entry, CommittedEntries.parseDelimitedFrom(in).getFirstIndex());
        }
        assertNull(CommittedEntries.parseDelimitedFrom(in));
    }

    @Test
    void shouldSayHowFarTheLogIsIntactAndRememberACutFile() throws IOException {
        Path backup = backup(10);
        ship(11, 20);
        Path cut = Files.write(ship(21, 30), new byte[3]);
        LogFeed feed = new LogFeed(log(CLUSTER), planner().latest());

        CliException failure = assertThrows(CliException.class, () -> feed.writeTo(OutputStream.nullOutputStream()));

        assertTrue(failure.getMessage().contains(cut + ": "), failure.getMessage());
        assertTrue(failure.getMessage().endsWith("--at=" + second(20) + " restores up to revision 20"));
        assertRefused(() -> planner().latest(), "entry 21 is missing or damaged");
        assertPlan(planner().at(time(20)), backup, 20);
    }

    @Test
    void shouldRefuseTheFutureAndAMomentOfASnapshotFile() throws IOException {
        Path file = Files.createFile(directory.resolve("etcd.db"));
        for (List<String> args : List.of(
                List.of(directory.toString(), "--at=2999-01-01T00:00:00Z", "is in the future"),
                List.of(file.toString(), "--at=5", "--at needs a location with backups"))) {
            CommandLineRun run = CommandLineRun.of(
                    "backup",
                    "restore",
                    "--initial-cluster=n1=http://h:1",
                    args.get(0),
                    args.get(1),
                    "--all=" + directory.resolve("new"));
            assertNotEquals(ExitCode.OK, run.exitCode(), run.err());
            assertTrue(run.err().contains(args.get(2)), run.err());
        }
    }
}
