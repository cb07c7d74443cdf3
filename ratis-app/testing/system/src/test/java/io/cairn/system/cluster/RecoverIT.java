package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.Member;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import io.cairn.tools.ToolListener;
import io.cairn.tools.restore.NewCluster;
import io.cairn.tools.restore.Recovery;
import io.cairn.tools.restore.RecoveryReport;
import io.cairn.tools.restore.RecoveryRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A cluster permanently loses its majority and is recovered as a new cluster from what is left. */
@Tag("storage")
class RecoverIT {
    private static final Duration EXCLUDED_FOR = Duration.ofSeconds(5);
    private static final long BUMP = 1_000_000;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Cluster cluster;

    @Test
    @Tag("slow") // Covered in the push tier by RecoveryTest
    void shouldRecoverANewClusterFromTheSurvivingDirectory() throws Exception {
        cluster = clusters.of(3, directory, "--election-timeout=500ms").start();
        PeerProcess behind = cluster.others(cluster.awaitLeader()).get(0);
        PeerProcess left = cluster.others(behind).get(0);
        left.client().put("before", "v");
        behind.kill();
        Writers writers = Writers.start(2, cluster.others(behind));
        try (writers) {
            writers.awaitMore(200);
        }
        // Wait until the survivor has all entries. Any that it lacked would be silently lost with the other peers.
        PeerProcess other = cluster.others(behind, left).get(0);
        long end = Math.max(left.status().getIndex(), other.status().getIndex());
        Await.until("it has all", () -> left.status().getIndex() >= end);
        Set<Long> oldMembers = ids(left);
        long oldRevision = left.client().revision();
        cluster.peers().stream().filter(PeerProcess::alive).forEach(PeerProcess::kill);

        assertInspected(behind, left);
        Path old = keepOnly(left);
        recover(old);
        cluster.start();
        writers.assertKept(left.client());
        assertEquals("v", behind.client().get("before").getValue().toStringUtf8());
        assertTrue(other.client().revision() >= oldRevision + BUMP, "revisions only go forward");
        assertTrue(ids(left).stream().noneMatch(oldMembers::contains), "no member kept its id");
        other.client().put("after", "v");
        cluster.assertSameState();
        assertCannotJoin(left, old);
    }

    private void assertInspected(PeerProcess behind, PeerProcess left) throws Exception {
        RecoveryReport report = new Recovery(ToolListener.NONE).inspect(List.of(behind.data(), left.data()));
        assertEquals(Optional.of(left.data()), report.mostAdvanced());
        assertTrue(report.majority());
        report.directories().forEach(found -> assertEquals(List.of(), found.problems()));
    }

    /** Wipes the other directories and moves the survivor's to where no peer will start on it by mistake. */
    private Path keepOnly(PeerProcess left) throws IOException {
        Path old = directory.resolve("old");
        Files.move(left.data(), old);
        cluster.others(left).forEach(PeerProcess::wipe);
        return old;
    }

    private void recover(Path from) throws Exception {
        for (PeerProcess peer : cluster.peers()) {
            NewCluster member = NewCluster.member(cluster.initialCluster(), peer.name(), peer.data())
                    .withBumpRevision(BUMP);
            new Recovery(ToolListener.NONE).commit(RecoveryRequest.of(List.of(from), member));
        }
    }

    private static Set<Long> ids(PeerProcess peer) {
        return peer.client().members().stream().map(Member::getID).collect(Collectors.toSet());
    }

    /** Runs a peer of the old cluster in place of a peer of the new cluster. Only their IDs tell them apart. */
    private void assertCannotJoin(PeerProcess at, Path old) throws IOException {
        at.terminate();
        assertEquals(0, at.exitCode(Await.LONG));
        Files.move(at.data(), directory.resolve("new"));
        Files.move(old, at.data());
        at.start();
        Await.until("it runs", () -> at.status().getId() != 0);
        Outage.assertNoWriteSucceeds(EXCLUDED_FOR, at);
        assertFalse(at.status().getReady(), "an old member joined the new cluster");
        cluster.others(at).get(0).client().put("while the old one runs", "v");
    }
}
