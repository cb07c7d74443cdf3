package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.cairn.api.archive.ArchiveFile;
import io.cairn.client.CairnClient;
import io.cairn.client.Log;
import io.cairn.client.Start;
import io.cairn.common.DurableFiles;
import io.cairn.store.Store;
import io.cairn.store.View;
import io.cairn.store.model.Restore;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.testkit.Await;
import io.cairn.testkit.ChildProcess;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import io.cairn.testkit.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The CLI archives the Raft log of a cluster under load, and restores it to points in time whose state is known. */
@Tag("slow")
@Tag("storage")
class RestoreToMomentIT {
    private static final long SEED = Long.getLong("cairn.seed", System.nanoTime());
    private static final String ONE_MEMBER = "--initial-cluster=n1=http://127.0.0.1:2380";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private final ChildProcess schedule = new ChildProcess("the schedule");
    private Cluster cluster;
    private CairnClient client;
    private RecordedLoad load;
    private Path backups;
    private String machine;
    private int restores;

    private void start(int peers) throws IOException {
        System.out.println("-Dcairn.seed=" + SEED);
        backups = Files.createDirectory(folder.resolve("backups"));
        machine = "--state-machine=" + CountingMachine.jar(folder.resolve("machine.jar"));
        cluster = clusters.of(peers, folder, machine).start();
        startArchiving();
        client = CairnClient.connect(endpoint());
        load = new RecordedLoad(client, endpoint(), new Random(SEED));
        awaitBackups(1);
    }

    @AfterEach
    void stop() {
        schedule.close();
        if (client != null) {
            client.close();
        }
    }

    @Test
    void shouldRestoreRandomRevisions() throws Exception {
        start(1);
        load.round();
        assertRestored(List.of(load.round(), load.round()));
    }

    @Test
    @Tag("slow")
    void shouldRestoreTwentyRandomRevisionsAcrossBackupsAndLeaders() throws Exception {
        start(3);
        List<Long> revisions = new ArrayList<>();
        for (int round = 1; round <= 20; round++) {
            revisions.add(load.round());
            if (round % 7 == 0) {
                cairn(0, "backup", "save", backups.toString(), "--endpoints=" + endpoint());
                String follower = cluster.others(cluster.awaitLeader()).get(0).name();
                cairn(0, "leader", "transfer", follower, "--endpoints=" + endpoint());
            }
        }
        assertRestored(revisions);
    }

    private void assertRestored(List<Long> revisions) throws IOException {
        awaitArchived(Collections.max(revisions));
        for (long revision : revisions) {
            inspect(restore("--at=" + revision), view -> load.assertStateAt(revision, view));
        }
    }

    @Test
    @Tag("slow") // Covered in the push tier by RestorePlannerTest, ArchiveReplayTest
    void shouldRestoreTheWholeStateAndRejectWhatItCannot() throws Exception {
        start(1);
        load.round();
        load.awaitTimers();
        long revision = client.kv().put("first", "").header().revision();
        String atRevision = stateHash();
        Log log = client.log("log");
        Instant time = log.read(Start.position(log.append("no revision")))
                .findFirst()
                .orElseThrow()
                .time();
        String atTime = stateHash();
        awaitArchived(client.kv().put("second", "").header().revision());
        awaitArchived(client.kv().put("last", "").header().revision());
        String latest = stateHash();
        schedule.kill();

        assertEquals(atRevision, restoredHash("--at=" + revision));
        assertEquals(atTime, restoredHash("--at=" + time));
        assertEquals(latest, restoredHash());
        assertEquals(atTime, restoredHash("--at=log@" + (log.info().next() - 1)));
        assertTrue(refusal(machine, "--at=log@1000000").contains("has the append of that record"));
        assertTrue(cairn(1, "backup", "verify", backups.toString()).contains("the archive was not verified"));
        assertTrue(cairn(0, "backup", "verify", backups.toString(), "--skip-archive")
                .contains("the archive was not checked"));
        cairn(0, "backup", "verify", backups.toString(), machine);
        String revert = cairn(
                0,
                "revert",
                "--plan",
                "--prefix=last",
                "--to=" + revision,
                "--from=" + backups,
                machine,
                "--endpoints=" + endpoint());
        assertTrue(revert.contains("the old state is revision " + revision), revert);

        assertTrue(
                refusal().contains("give the file that the cluster ran with --state-machine=FILE, or add --run-code"));

        List<Path> files = archived();
        Files.write(files.get(files.size() - 1), new byte[5]);
        Matcher advice = Pattern.compile("is corrupt: .* (--at=\\S+) restores up to revision (\\d+)")
                .matcher(refusal(machine));
        assertTrue(advice.find());
        assertEquals(revision + 1, Long.parseLong(advice.group(2)));
        assertEquals(
                revision + 1, restore(advice.group(1)).get("source_revision").getAsLong());
    }

    @Test
    @Tag("slow") // Covered in the push tier by SegmentReaderTest, ArchiverTest
    void shouldArchiveWhatWasWrittenBeforeRestartsButNothingOfAPeerThatWasSetBack() throws Exception {
        start(1);
        PeerProcess peer = cluster.peer(1);
        schedule.kill();
        long unshipped = client.kv().put("unshipped", "").header().revision();
        Path copy = folder.resolve("disk-snapshot");
        for (int restart = 0; restart < 3; restart++) {
            peer.terminate();
            peer.exitCode(Await.LONG);
            if (restart == 2) {
                Shell.run("cp -a %s %s".formatted(peer.data(), copy));
            }
            cluster.start();
        }
        startArchiving();
        awaitArchived(put("first history"));
        assertEquals(
                unshipped, restore("--at=" + unshipped).get("source_revision").getAsLong());

        schedule.kill();
        peer.kill();
        peer.wipe();
        Files.move(copy, peer.data());
        cluster.start();
        IntStream.range(0, 20).forEach(i -> put("second history"));
        startArchiving();

        Await.until(
                "the schedule refuses",
                () -> Files.readString(folder.resolve("schedule.out")).contains("or from an older copy of it"));
    }

    private long put(String key) {
        return cluster.peer(1).client().put(key, "").getHeader().getRevision();
    }

    @Test
    @Tag("slow") // Covered in the push tier by RestoreIT, RestorePlannerTest
    void shouldBootstrapOneClusterWhileTheLogGrowsAndRestoreThatAgain() throws Exception {
        start(3);
        long moment = load.round();
        long seen = 0;
        for (PeerProcess peer : cluster.peers()) {
            seen = client.kv().put("after", peer.name()).header().revision();
            awaitArchived(seen);
            List<String> at = peer == cluster.peer(3) ? List.of() : List.of("--at=" + moment);
            restoreMember(peer, at);
        }
        schedule.kill();
        for (PeerProcess peer : cluster.peers()) {
            peer.kill();
            peer.wipe();
            Files.move(folder.resolve("restored").resolve(peer.name()), peer.data());
        }
        cluster.peers().forEach(PeerProcess::start);
        assertEquals(2, cluster.peer(3).exitCode(Await.LONG), "it has more of the log than the others");
        cluster.peer(3).wipe();
        cluster.start().assertSameState();
        assertEquals(List.of(), cluster.peer(3).client().all("after"));

        startArchiving();
        awaitBackups(2);
        long next = cluster.peer(1).client().put("new", "").getHeader().getRevision();
        assertTrue(next > seen, next + " after " + seen);
        awaitArchived(cluster.peer(1).client().put("newer", "").getHeader().getRevision());
        String successor = Long.toHexString(
                cluster.peer(1).client().put("last", "").getHeader().getClusterId());
        cairn(0, "backup", "take-over", backups.toString(), successor);
        inspect(restore("--at=" + next), view -> {
            assertEquals(next, view.revision());
            assertEquals(
                    List.of(moment),
                    view.lineage().stream().map(Restore::sourceRevision).toList());
        });
        assertEquals(seen, restore("--at=" + seen).get("source_revision").getAsLong());
    }

    private String endpoint() {
        return "127.0.0.1:" + cluster.peer(1).address().clientPort();
    }

    private void startArchiving() {
        schedule.start(
                CliProcess.command(
                        List.of("backup", "schedule", backups.toString(), "--continuous", "--endpoints=" + endpoint())),
                folder.resolve("schedule.out"));
    }

    private void awaitBackups(int count) {
        Await.until(
                count + " backups are verified",
                () -> DurableFiles.list(backups).stream()
                                .filter(backup -> Files.exists(backup.resolve("verified")))
                                .count()
                        >= count);
    }

    private void awaitArchived(long revision) {
        Await.until(
                "revision " + revision + " is archived",
                () -> archived().stream()
                        .flatMap(file -> ArchiveFile.parse(0, file.getFileName().toString()).stream())
                        .anyMatch(file -> file.revision() >= revision));
    }

    /** Returns the archive files of all clusters. */
    private List<Path> archived() throws IOException {
        List<Path> files = new ArrayList<>();
        if (Files.exists(backups.resolve("log"))) {
            for (Path ofCluster : DurableFiles.list(backups.resolve("log"))) {
                files.addAll(DurableFiles.list(ofCluster));
            }
        }
        return files;
    }

    /**
     * Backs up and restores the peer's current state without an archive, and returns the resulting hash. The live hash
     * would differ, because a restore changes the checksum of the state machine's code.
     */
    private String stateHash() throws IOException {
        Path copy = folder.resolve("copy-" + ++restores);
        client.backups().save(endpoint(), copy, Await.LONG, (done, all) -> {});
        return restore(copy, "--run-code").get("state_hash").getAsString();
    }

    /** The permission to run the state machine is part of the state, so the hashes match only with --run-code. */
    private String restoredHash(String... flags) throws IOException {
        String[] all = Stream.concat(Stream.of("--run-code"), Stream.of(flags)).toArray(String[]::new);
        return restore(all).get("state_hash").getAsString();
    }

    /** Returns what the command reports of the only member. */
    private JsonObject restore(String... flags) throws IOException {
        return restore(backups, flags);
    }

    private JsonObject restore(Path source, String... flags) throws IOException {
        List<String> args =
                new ArrayList<>(List.of("backup", "restore", source.toString(), machine, ONE_MEMBER, "-w=json"));
        args.add("--all=" + folder.resolve("restore-" + ++restores));
        args.addAll(List.of(flags));
        String json = cairn(0, args.toArray(String[]::new))
                .lines()
                .filter(line -> line.startsWith("[{"))
                .findFirst()
                .orElseThrow();
        return JsonParser.parseString(json).getAsJsonArray().get(0).getAsJsonObject();
    }

    private void restoreMember(PeerProcess peer, List<String> flags) throws IOException {
        List<String> args = new ArrayList<>(List.of("backup", "restore", backups.toString(), machine));
        args.add("--name=" + peer.name());
        args.add("--data-dir=" + folder.resolve("restored").resolve(peer.name()));
        args.add(cluster.peers().stream()
                .map(member -> member.name() + "=" + member.peerUrl())
                .collect(Collectors.joining(",", "--initial-cluster=", "")));
        args.addAll(flags);
        assertTrue(cairn(0, args.toArray(String[]::new)).contains(" up to revision "));
    }

    /** Returns the error of a restore, which must leave nothing behind. */
    private String refusal(String... flags) throws IOException {
        Path root = folder.resolve("refused");
        List<String> args =
                new ArrayList<>(List.of("backup", "restore", backups.toString(), ONE_MEMBER, "--all=" + root));
        args.addAll(List.of(flags));
        String output = cairn(1, args.toArray(String[]::new));
        assertTrue(Files.notExists(root.resolve("n1")), output);
        return output;
    }

    private static void inspect(JsonObject member, Consumer<View> assertions) throws IOException {
        Path directory = Path.of(member.get("data_dir").getAsString(), "cairn-restore", "store");
        try (Store store = Store.open(directory, StoreOptions.DEFAULTS);
                View view = store.view()) {
            assertions.accept(view);
        }
    }

    private String cairn(int exitCode, String... args) throws IOException {
        return CliProcess.run(folder, exitCode, args);
    }
}
