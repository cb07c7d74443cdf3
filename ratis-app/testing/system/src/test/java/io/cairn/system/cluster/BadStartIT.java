package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.Directories;
import io.cairn.testkit.PeerProcess;
import io.cairn.testkit.ServerAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A peer started with bad settings or an incomplete directory either repairs what it can or exits with a one-line
 * reason. The other peers are unaffected and no data is lost.
 */
@Tag("slow")
@Tag("storage")
class BadStartIT {
    private static final int REFUSED = 2;
    private static final int RETRYABLE = 3;

    @RegisterExtension
    static final Clusters CLUSTERS = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path directory;

    private static Cluster shared;
    private Cluster cluster = shared;
    private PeerProcess peer;

    @BeforeAll
    static void bootstrap() {
        shared = CLUSTERS.of(3, directory.resolve("usual"));
    }

    /** Three peers with some data, one of which was stopped cleanly. */
    private void stopOne() {
        cluster.start();
        peer = cluster.others(cluster.awaitLeader()).get(0);
        for (int i = 0; i < 20; i++) {
            peer.client().put("k" + i, "v" + i);
        }
        peer.terminate();
        assertEquals(0, peer.exitCode(Await.LONG));
    }

    /** Starts the peer and expects a single line on stderr with this reason. */
    private void assertRefused(String because, String... changed) {
        assertExits(REFUSED, because, changed);
    }

    private void assertExits(int code, String because, String... changed) {
        String before = peer.errors();
        peer.start(changed);
        assertEquals(code, peer.exitCode(Await.LONG), () -> "exit code when " + because + ": " + peer.tail());
        List<String> lines = peer.errors().substring(before.length()).lines().toList();
        assertEquals(1, lines.size(), () -> "one line on standard error: " + lines);
        assertTrue(lines.get(0).startsWith("cairn: ") && lines.get(0).contains(because), () -> "the line: " + lines);
        cluster.others(peer).forEach(p -> p.client().put("others go on", because));
    }

    private void assertRecovers() {
        peer.start();
        peer.awaitReady();
        assertEquals("v7", peer.client().get("k7").getValue().toStringUtf8());
        cluster.assertSameState();
    }

    @Test
    void shouldRejectToStartWithInvalidSettings() throws IOException {
        stopOne();
        assertRefused("snapshot-entries", "--snapshot-entrys=500");
        assertRefused("at least", "--snapshot-entries=1");
        ServerAddress address = peer.address();
        for (int port : List.of(address.clientPort(), address.peerPort(), address.httpPort())) {
            try (ServerSocket busy = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                assertExits(RETRYABLE, "cannot listen on 127.0.0.1:" + busy.getLocalPort());
            }
        }
        Path file = Files.createFile(directory.resolve("not-a-directory"));
        assertRefused("cannot use the data directory " + file, "--data-dir=" + file);
        assertRefused("belongs to the cluster with token", "--initial-cluster-token=another");
        assertRefused(
                "belongs to the peer '" + peer.name() + "'",
                "--name=another",
                "--initial-cluster=another=" + peer.peerUrl());
        assertRecovers();
    }

    @Test
    void shouldRejectASecondProcessOnADataDirectory() {
        Path alone = directory.resolve("alone");
        cluster = CLUSTERS.of(1, alone).start();
        PeerProcess first = cluster.peer(1);
        first.client().put("k", "v");
        PeerProcess second = new PeerProcess(first.name(), alone, ServerAddress.onLoopback());
        try (second) {
            second.start("--initial-cluster=" + first.name() + "=" + second.peerUrl());
            assertEquals(REFUSED, second.exitCode(Await.LONG));
            assertTrue(second.errors().contains("another process uses the data directory"), second::errors);
        }
        assertEquals("v", first.client().get("k").getValue().toStringUtf8());
        first.client().put("k", "w");
    }

    @Test
    void shouldRejectADirectoryWithoutItsIdentityOrLog() throws IOException {
        stopOne();
        Path identity = peer.data().resolve("identity");
        byte[] intact = Files.readAllBytes(identity);
        Files.writeString(
                identity, new String(intact, StandardCharsets.UTF_8).replace("incarnation=", "incarnation=9"));
        assertRefused("is corrupt");
        Files.delete(identity);
        assertRefused("has no identity");
        Files.write(identity, intact);

        Path log = peer.data().resolve("raft");
        Path aside = directory.resolve("log-aside");
        Files.move(log, aside);
        assertRefused("has lost its votes and acknowledged entries");
        if (Files.exists(log)) {
            Directories.delete(log);
        }
        Files.move(aside, log);
        assertRecovers();
    }

    /** Root can read everything, so when run as root the peer is started without that privilege. */
    @Test
    void shouldRejectAnUnreadableDataDirectory() throws IOException {
        assumeTrue(PeerProcess.canDropPrivilege(), "NOT RUN: as root this needs setpriv of util-linux");
        stopOne();
        for (Path unreadable : List.of(
                peer.data(), peer.data().resolve("identity"), peer.data().resolve("store"))) {
            Set<PosixFilePermission> before = Files.getPosixFilePermissions(unreadable);
            Files.setPosixFilePermissions(unreadable, Set.of());
            try {
                peer.dropPrivilege(true);
                assertRefused(unreadable.toString());
            } finally {
                peer.dropPrivilege(false);
                Files.setPosixFilePermissions(unreadable, before);
            }
        }
        assertRecovers();
    }

    /** A peer truncates a torn write left by a power loss, but does not start if a fully written entry is corrupt. */
    @Test
    @Tag("slow") // Covered in the push tier by OpenedStateTest, RaftLogReaderTest
    void shouldTruncateATornTailAndRejectACorruptLog() throws IOException {
        stopOne();
        Path log = logFile();
        LogTail end = LogTail.of(log);
        Files.write(log, end.followedBy(Arrays.copyOf(end.nextEntry("torn"), 40), 1000));
        assertRecovers();
        assertTrue(peer.logged().contains("truncating a torn, unacknowledged write"), peer::tail);

        peer.terminate();
        assertEquals(0, peer.exitCode(Await.LONG));
        Path damaged = logFile();
        byte[] intact = Files.readAllBytes(damaged);
        byte[] changed = intact.clone();
        changed[(int) LogTail.of(damaged).offset() / 2] ^= 1;
        Files.write(damaged, changed);
        try {
            assertRefused("the Raft log is corrupt in a possibly acknowledged entry");
            assertTrue(peer.errors().contains("cairn member reset " + peer.data()), peer::errors);
        } finally {
            // The other tests share these peers.
            Files.write(damaged, intact);
        }
        assertRecovers();
    }

    private Path logFile() throws IOException {
        try (Stream<Path> all = Files.walk(peer.data().resolve("raft"))) {
            return all.filter(f -> f.getFileName().toString().startsWith("log_inprogress"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    @Test
    void shouldRebuildAMissingStore() {
        stopOne();
        Directories.delete(peer.data().resolve("store"));
        assertRecovers();
    }

    @Test
    @Tag("slow") // Covered in the push tier by OpenedStateTest
    void shouldStartWhenTheNewestSnapshotIsMissingOrCorrupt() throws IOException {
        stopOne();
        Path newest = newestSnapshot();
        Directories.delete(newest);
        assertRecovers();

        peer.terminate();
        assertEquals(0, peer.exitCode(Await.LONG));
        Path manifest = newestSnapshot().resolve("manifest");
        byte[] bytes = Files.readAllBytes(manifest);
        bytes[bytes.length / 2] ^= 1;
        Files.write(manifest, bytes);
        assertRecovers();
    }

    /** With the store and all snapshots gone and the log purged, there is nothing to recover from. */
    @Test
    @Tag("slow") // Covered in the push tier by OpenedStateTest
    void shouldRejectAPurgedLogWithoutStoreOrSnapshot() {
        cluster = CLUSTERS.of(3, directory.resolve("purging"), "--snapshot-raft-log-bytes=1MiB")
                .start();
        peer = cluster.others(cluster.awaitLeader()).get(0);
        peer.client().put("k7", "v7");
        Writers writers = Writers.start(2, "x".repeat(64 << 10), cluster.peers());
        try (writers) {
            Await.until("the log begins later", () -> peer.status().getRaftLogStartIndex() > 1);
        }
        peer.kill();
        Directories.delete(peer.data().resolve("store"));
        Directories.delete(peer.data().resolve("snapshots"));
        assertRefused("cairn member reset ");
        peer.wipe();
        assertRecovers();
    }

    private Path newestSnapshot() throws IOException {
        try (Stream<Path> all = Files.list(peer.data().resolve("snapshots"))) {
            return all.max(Comparator.naturalOrder()).orElseThrow();
        }
    }
}
