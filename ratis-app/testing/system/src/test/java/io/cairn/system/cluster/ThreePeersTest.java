package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.DurableFiles;
import io.cairn.testkit.Await;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests replication on real peers, ports and disks. No other test of the quick tier starts a cluster. */
class ThreePeersTest {
    private static final String MIB = "x".repeat(1 << 20);

    private List<LocalPeer> peers;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        peers = LocalPeer.initialMembers(3, directory, "--raft-log-max-bytes=64MiB", "--snapshot-raft-log-bytes=8MiB");
    }

    @AfterEach
    void stop() {
        peers.forEach(LocalPeer::close);
    }

    @Test
    void shouldRecoverAWipedPeerFromASnapshotOnceTheRaftLogIsTruncated() throws Exception {
        put("first", "value");
        long firstWrite = peers.get(0).status().getApplied();
        // Only whole segments are truncated, so the writes continue until a snapshot covers the first one.
        Await.until("snapshots have truncated every Raft log", () -> {
            put("filler", MIB);
            return peers.stream().allMatch(peer -> peer.status().getRaftLogStartIndex() > firstWrite);
        });

        LocalPeer wiped = peers.remove(2);
        wiped.close();
        DurableFiles.delete(wiped.data());
        LocalPeer recovered = wiped.startAgain();
        peers.add(recovered);
        Await.until("the wiped peer is ready", () -> recovered.status().getReady());

        recovered.client().awaitConnected();
        assertEquals("value", recovered.client().get("first").getValue().toStringUtf8());
        long revision = recovered.client().revision();
        assertEquals(
                peers.get(0).client().hash(revision).getHash(),
                recovered.client().hash(revision).getHash());
        peers.forEach(peer -> assertEquals(List.of(), peer.stops()));
    }

    /** Retries, because a busy host can cause an election. */
    private void put(String key, String value) {
        Await.until(key + " is written", () -> peers.get(0).client().put(key, value) != null);
    }
}
