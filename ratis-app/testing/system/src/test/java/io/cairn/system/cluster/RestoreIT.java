package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.consensus.directory.DirectoryReset;
import io.cairn.store.backup.Backup;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.Restore;
import io.cairn.testkit.Await;
import io.cairn.testkit.Checkout;
import io.cairn.testkit.ChildProcess;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.PeerJvm;
import io.cairn.testkit.PeerProcess;
import io.cairn.tools.restore.NewCluster;
import io.cairn.tools.restore.SampleBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Members that were restored individually, as on separate hosts, bootstrap their cluster. */
@Tag("storage")
class RestoreIT {
    private static final int EXIT_REFUSED = 2;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private Path backup;
    private Path newerBackup;

    @BeforeEach
    void makeBackups() throws IOException {
        backup = SampleBackup.make(Files.createDirectory(folder.resolve("older")));
        newerBackup = SampleBackup.make(Files.createDirectory(folder.resolve("newer")), SampleBackup.KEYS + 1);
    }

    @Test
    void shouldKeepOutAMemberWithOtherDataUntilItIsEmpty() throws Exception {
        Cluster cluster = clusters.of(3, folder);
        PeerProcess odd = cluster.peer(1);
        restore(cluster, newerBackup, odd);
        restore(cluster, backup, cluster.peer(2), cluster.peer(3));

        cluster.peers().forEach(PeerProcess::start);

        assertRefused(odd, "which began with revision 51 of cluster 5", "this directory has revision 52 of cluster 5");
        assertRefused(odd, "To join that cluster, run `cairn member reset " + odd.data());
        cluster.peer(2).awaitReady();
        DirectoryReset.run(odd.data(), clusterId(cluster.peer(2)));
        cluster.start().assertSameState();
        assertEquals(SampleBackup.KEYS, odd.client().all("key").size());
        assertEquals(3, odd.client().members().size());
    }

    @Test
    void shouldRestoreWithTheApplicationOfTheDocs() throws Exception {
        String page = Files.readString(Checkout.ROOT.resolve("docs/guides/tools.md"));
        Path program = Files.writeString(folder.resolve("Restore.java"), page.split("```(java)?\n")[1]);
        Cluster cluster = clusters.of(1, folder);
        PeerProcess peer = cluster.peer(1);
        List<String> command = new ArrayList<>(PeerJvm.command(program.toString()));
        command.addAll(List.of(backup.toString(), peer.peerUrl(), peer.data().toString()));

        try (ChildProcess restore = new ChildProcess("the program")) {
            restore.start(new ProcessBuilder(command), folder.resolve("program.out"));
            assertEquals(0, restore.exitCode(Await.LONG), Files.readString(folder.resolve("program.out")));
        }

        cluster.start();
        assertEquals(SampleBackup.KEYS, peer.client().all("key").size());
    }

    @Test
    void shouldNeverReuseARevisionOrAnIdAndRecordTheLineage() throws Exception {
        Cluster cluster = clusters.of(1, folder);
        PeerProcess peer = cluster.peer(1);
        restore(cluster, backup, peer);
        cluster.start();
        long seen = peer.client().put("first", "restore").getHeader().getRevision();
        long firstCluster = clusterId(peer);

        destroy(peer);
        restore(cluster, backup, peer);
        cluster.start();
        long second = peer.client().revision();
        long secondCluster = clusterId(peer);
        assertTrue(second > seen, second + " after " + seen);
        assertNotEquals(firstCluster, secondCluster);

        Path saved = save(peer);
        destroy(peer);
        restore(cluster, saved, peer);
        cluster.start();
        List<Restore> lineage = Backup.open(save(peer)).state().lineage();
        assertEquals(
                List.of(secondCluster, 5L),
                lineage.stream().map(Restore::sourceCluster).toList());
        assertEquals(
                List.of(second, 51L),
                lineage.stream().map(Restore::sourceRevision).toList());
        assertEquals(
                List.of(peer.client().revision(), second),
                lineage.stream().map(Restore::firstRevision).toList());
    }

    @Test
    @Tag("slow") // Covered in the push tier by RestoredInitialMembersTest
    void shouldBootstrapNothingWithoutAMajorityAndNotJoinAnEarlierRestore() throws Exception {
        Cluster cluster = clusters.of(3, folder);
        restore(cluster, backup, cluster.peer(2));
        restore(cluster, newerBackup, cluster.peer(3));
        cluster.peers().forEach(PeerProcess::start);
        awaitLogged(cluster.peer(1), "this directory is empty, so they must be a majority without it");
        awaitLogged(cluster.peer(2), "n1 has an empty data directory; n2 has revision 51");
        awaitLogged(cluster.peer(2), "Stop all members, then restore one backup");
        assertFalse(cluster.peer(1).status().getReady());

        cluster.peers().forEach(RestoreIT::destroy);
        restore(cluster, backup, cluster.peer(2), cluster.peer(3));
        cluster.peer(1).start("--initial-cluster-state=existing");
        cluster.start().assertSameState();
        long seen = cluster.peer(1)
                .client()
                .put("lost", "by the next restore")
                .getHeader()
                .getRevision();

        destroy(cluster.peer(2));
        restore(cluster, backup, cluster.peer(2));
        cluster.peer(2).start();
        assertRefused(cluster.peer(2), "from an earlier restore of the same data", "stop all its members");
        for (PeerProcess peer : cluster.others(cluster.peer(2))) {
            destroy(peer);
            restore(cluster, backup, peer);
        }
        cluster.start().assertSameState();
        assertTrue(cluster.peer(1).client().revision() > seen);
        assertEquals(List.of(), cluster.peer(1).client().all("lost"));
    }

    /** The initial members crash repeatedly, both before and after the bootstrap takes effect. */
    @Test
    @Tag("slow") // Covered in the push tier by RestoreBackupTest
    void shouldBootstrapTheClusterThroughCrashes() throws Exception {
        Cluster cluster = clusters.of(2, folder);
        restore(cluster, backup, cluster.peer(1), cluster.peer(2));
        cluster.peer(2).start();
        crash(cluster.peer(1), "SNAPSHOT_DURABLE", "IDENTITY_WRITTEN@2");
        cluster.peer(2).kill();
        cluster.peer(2).jvm(crashAt("INSTALL_CLONED"));
        cluster.peer(2).start();
        crash(cluster.peer(1), "INITIAL_MEMBERS_RECORDED", "LOG_FORMED");
        cluster.peer(1).start();
        assertEquals(CrashPoint.EXIT, cluster.peer(2).exitCode(Await.LONG));
        cluster.peer(2).jvm();

        cluster.start().assertSameState();
        assertEquals(SampleBackup.KEYS, cluster.peer(2).client().all("key").size());
        assertTrue(Files.notExists(cluster.peer(1).data().resolve("cairn-restore")), "the copy is deleted");
    }

    @Test
    @Tag("slow")
    void shouldRepeatARestoreThatWasKilledAtAnyStep() throws IOException {
        Cluster cluster = clusters.of(2, folder);
        Path root = folder.resolve("restored");
        List<String> restore = List.of(
                "backup",
                "restore",
                backup.toString(),
                "--all",
                root.toString(),
                "--initial-cluster=" + cluster.initialCluster());
        for (String point : List.of(
                "RESTORE_COPIED", "RESTORE_VERIFIED", "RESTORE_DESCRIBED", "RESTORE_DESCRIBED@2", "IDENTITY_WRITTEN")) {
            ProcessBuilder killed = CliProcess.command(restore);
            killed.command().add(1, crashAt(point));
            CliProcess.run(folder, CrashPoint.EXIT, killed);
        }

        CliProcess.run(folder, 0, CliProcess.command(restore));

        for (PeerProcess peer : cluster.peers()) {
            Files.createDirectories(peer.data().getParent());
            Files.move(root.resolve(peer.name()), peer.data());
        }
        cluster.start().assertSameState();
        assertEquals(SampleBackup.KEYS, cluster.peer(2).client().all("key").size());
    }

    private static String crashAt(String point) {
        return "-D" + CrashPoint.PROPERTY + "=" + point;
    }

    private static void crash(PeerProcess peer, String... points) {
        for (String point : points) {
            peer.jvm(crashAt(point));
            peer.start();
            assertEquals(CrashPoint.EXIT, peer.exitCode(Await.LONG), point);
        }
        peer.jvm();
    }

    private static void restore(Cluster cluster, Path from, PeerProcess... peers) throws Exception {
        for (PeerProcess peer : peers) {
            SampleBackup.restore(from, NewCluster.member(cluster.initialCluster(), peer.name(), peer.data()));
        }
    }

    private static void destroy(PeerProcess peer) {
        peer.kill();
        peer.wipe();
    }

    private Path save(PeerProcess peer) throws IOException {
        String endpoint = "127.0.0.1:" + peer.address().clientPort();
        try (CairnClient client = CairnClient.connect(endpoint)) {
            return client.backups()
                    .save(endpoint, folder.resolve("saved"), Await.LONG, (done, all) -> {})
                    .directory();
        }
    }

    private static long clusterId(PeerProcess peer) {
        return peer.client()
                .kv()
                .range(EtcdClient.range("key", false))
                .getHeader()
                .getClusterId();
    }

    private static void assertRefused(PeerProcess peer, String... reasons) {
        assertEquals(EXIT_REFUSED, peer.exitCode(Await.LONG));
        for (String reason : reasons) {
            assertTrue(peer.errors().contains(reason), peer.errors());
        }
    }

    private static void awaitLogged(PeerProcess peer, String text) {
        Await.until(peer.name() + " logs " + text, () -> peer.logged().contains(text));
    }
}
