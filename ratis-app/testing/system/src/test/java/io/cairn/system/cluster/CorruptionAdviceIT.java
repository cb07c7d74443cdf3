package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.store.offline.Inspection;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.Directories;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Corrupts the data of peers, and runs the commands that {@code cairn doctor} advises for the CORRUPT alarm. */
@Tag("slow")
@Tag("recovery")
class CorruptionAdviceIT {
    private static final int CHECK_FAILED = 20;
    private static final int CHECK_INCOMPLETE = 21;
    private static final String ALARM = "^the alarm CORRUPT is raised";
    private static final String REPAIRING = "repairing this peer";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Cluster cluster;
    private OperatorShell cairn;

    @BeforeEach
    void start() throws IOException {
        cluster = clusters.of(3, directory).start();
        cairn = new OperatorShell(directory).at(cluster.peers());
        cluster.peer(1).client().put("kept", "yes");
        cairn.awaitOk("check");
        cairn.ok("snapshot create");
    }

    @AfterEach
    void stop() {
        cairn.close();
    }

    @Test
    void shouldRepairTwoPeersThatHaveACorruptBlockAtTheSameTime() throws Exception {
        List<PeerProcess> victims = cluster.others(cluster.peer(1));
        for (PeerProcess victim : victims) {
            corruptHistoryTable(victim);
        }

        assertThat(cairn.exits(CHECK_FAILED, "check")).containsPattern("(?m)^n[23] +damaged");
        for (PeerProcess victim : victims) {
            awaitRightData(victim);
            assertThat(victim.logged()).contains(REPAIRING);
            cairn.awaitOutput("doctor", "^" + victim.name() + " repaired corrupt data");
            Directories.delete(victim.data().resolve("evidence"));
        }

        assertThat(cairn.ok("doctor")).containsPattern("the last complete check of all data was [0-9ms]+ ago");
        cluster.peer(3).kill();
        assertThat(cairn.exits(CHECK_INCOMPLETE, "check")).containsPattern("(?m)^n3 +absent");
    }

    @Test
    void shouldRepairAPeerWhoseKeyDivergedWhileAnotherWasDown() throws Exception {
        cluster.peer(2).kill();
        forge(cluster.peer(3), "latest", "kept", 1);
        assertThat(cairn.exits(CHECK_FAILED, "check")).containsPattern("(?m)^n3 +disputed");

        disarmAsAdvised();
    }

    @Test
    void shouldRepairAPeerWhoseRunningChecksumDivergedWhileAnotherWasDown() throws Exception {
        cluster.peer(2).kill();
        forge(cluster.peer(3), "meta", "applied", 1);

        disarmAsAdvised();
    }

    private void disarmAsAdvised() throws IOException {
        String report = cairn.awaitOutput("doctor", ALARM);
        assertThat(cairn.fails("put rejected yes")).contains("corrupt cluster");
        assertThat(cairn.ok("alarm list")).contains("cairn doctor");
        cluster.peer(2).start();
        Await.passes(() -> assertThat(cairn.exits(CHECK_FAILED, "check"))
                .containsPattern("(?m)^n3 +outvoted .* not repaired while"));

        cairn.ok(OperatorShell.advice(report, "alarm disarm"));

        awaitRightData(cluster.peer(3));
        assertThat(cluster.peer(3).logged()).contains(REPAIRING);
        cairn.ok("put accepted yes");
    }

    @Test
    void shouldRepairNoPeerIfAllDifferAndRestoreFromTheChosenOne() throws Exception {
        forge(cluster.peer(2), "latest", "kept", 1);
        forge(cluster.peer(3), "latest", "kept", 2);
        assertThat(cairn.exits(CHECK_FAILED, "check")).containsPattern("(?m)^n1 +disputed");
        String report = cairn.awaitOutput("doctor", ALARM);
        cluster.peers().forEach(peer -> assertThat(peer.logged()).doesNotContain(REPAIRING));

        cairn.with("CAIRN_ENDPOINTS", "")
                .ok(OperatorShell.advice(report, "backup save")
                        .replace("MEMBER", cluster.peer(1).address().clientUrl())
                        .replace("DIR", "right"));
        cluster.close();
        cluster = clusters.of(3, directory.resolve("restored"));
        cairn.ok("backup restore right --all restored --initial-cluster=" + cluster.initialCluster());
        cairn = cairn.at(cluster.start().peers());

        awaitRightData(cluster.peer(2));
    }

    /** No compaction rewrites a new table of the history, and only a full check reads the properties of that table. */
    private static void corruptHistoryTable(PeerProcess peer) throws IOException {
        for (Path file : Directories.files(Inspection.live(peer.data().resolve("store")))) {
            String bytes = file.toString().endsWith(".sst") ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
            if (bytes.contains("history")) {
                try (RandomAccessFile table = new RandomAccessFile(file.toFile(), "rw")) {
                    table.seek(bytes.indexOf("rocksdb.block.based.table"));
                    table.write('R');
                }
            }
        }
    }

    private static void forge(PeerProcess peer, String family, String key, int bits)
            throws IOException, RocksDBException {
        peer.terminate();
        peer.exitCode(Await.LONG);
        ForgedRow.write(peer.data(), family, key, last -> last ^ bits);
        peer.start();
        peer.client().awaitConnected();
    }

    private void awaitRightData(PeerProcess peer) {
        cairn.awaitOk("check");
        cairn.at(List.of(peer)).awaitOutput("get kept --consistency=s --print-value-only", "^yes$");
    }
}
