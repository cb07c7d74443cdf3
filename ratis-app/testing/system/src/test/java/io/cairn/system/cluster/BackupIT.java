package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.Member;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.Backups.BackupSaved;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import io.cairn.tools.ToolListener;
import io.cairn.tools.restore.BackupVerifier;
import io.cairn.tools.restore.NewCluster;
import io.cairn.tools.restore.RestoreOptions;
import io.cairn.tools.restore.Restorer;
import io.cairn.tools.restore.Staging;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A cluster is backed up twice, lost entirely, and restored as a new cluster at the same addresses. */
@Tag("slow")
@Tag("storage")
class BackupIT {
    private static final Duration SAVE_TIMEOUT = Duration.ofMinutes(5);
    private static final long BUMP = 1_000_000;

    /** With this many keys, the table files are larger than the small files that every backup copies again. */
    private static final int KEYS = 200;

    private static final String VALUE = "v".repeat(4000);

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void shouldRestoreEveryKeyIntoANewClusterThatOldMembersCannotJoin() throws Exception {
        Path backups = directory.resolve("backups");
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess first = cluster.peer(1);
        write(first, "a");
        BackupSaved full = save(first, backups);
        assertEquals(full.bytes(), full.receivedBytes(), "the first backup is sent in full");
        write(first, "b");
        BackupSaved more = save(first, backups);
        assertOnlyNewFilesMoved(full, more);
        assertEquals(1, firstReadableIndex(first), "a backup purges nothing that is still to be archived");
        List<KeyValue> saved = first.client().all("key-");
        int hash = first.client().hash(more.revision()).getHash();
        assertEquals(
                hash,
                new BackupVerifier(Staging.inCache(), ToolListener.NONE)
                        .verify(more.directory().toString())
                        .hash());
        first.client().put("after", "the backup");
        long lastOld = first.client().revision();
        Set<Long> oldMembers = ids(first);
        cluster.peers().forEach(PeerProcess::kill);

        restore(cluster, more.directory());
        cluster.start();
        cluster.peer(3).kill();
        Path oldThird = keepForLater(cluster.peer(3));

        assertEquals(saved, cluster.peer(1).client().all("key-"), "every key with its value, revisions and version");
        assertTrue(cluster.peer(1).client().revision() > lastOld, "revisions only go forward");
        assertEquals(more.revision() + BUMP, cluster.peer(1).client().revision());
        assertTrue(Set.copyOf(oldMembers).stream().noneMatch(ids(cluster.peer(1))::contains), "no member kept its id");

        assertCannotJoin(cluster, oldThird);
        cluster.peer(3).start();
        cluster.peer(3).awaitReady();
        cluster.peer(3).client().put("new", "life");
        cluster.assertSameState();
        assertRejoinsAfterWipe(cluster, cluster.peer(2));
    }

    private static void write(PeerProcess peer, String prefix) {
        for (int i = 0; i < KEYS; i++) {
            peer.client().put("key-" + prefix + i, VALUE + i);
        }
        peer.client().put("key-changed", prefix);
    }

    private static BackupSaved save(PeerProcess peer, Path backups) throws IOException {
        String endpoint = "127.0.0.1:" + peer.address().clientPort();
        try (CairnClient client = CairnClient.connect(endpoint)) {
            return client.backups().save(endpoint, backups, SAVE_TIMEOUT, (done, all) -> {});
        }
    }

    private static long firstReadableIndex(PeerProcess peer) throws IOException {
        String endpoint = "127.0.0.1:" + peer.address().clientPort();
        try (CairnClient client = CairnClient.connect(endpoint)) {
            byte[] page = client.backups()
                    .readEntries(endpoint, peer.status().getClusterId(), 1, Optional.empty(), SAVE_TIMEOUT);
            return CommittedEntries.parseFrom(page).getFirstIndex();
        }
    }

    private static void assertOnlyNewFilesMoved(BackupSaved full, BackupSaved more) throws IOException {
        Set<Object> before = inodes(full.directory());
        long shared = 0;
        try (Stream<Path> files = Files.list(more.directory().resolve("files"))) {
            for (Path file : (Iterable<Path>) files::iterator) {
                if (before.contains(Files.getAttribute(file, "unix:ino"))) {
                    shared += Files.size(file);
                }
            }
        }
        assertEquals(more.bytes() - more.receivedBytes(), shared, "what was not sent is linked");
        assertTrue(shared > KEYS * (long) VALUE.length() / 100, "tables of the first backup are shared: " + shared);
        assertNotEquals(0, more.receivedBytes());
    }

    private static Set<Object> inodes(Path backup) throws IOException {
        try (Stream<Path> files = Files.list(backup.resolve("files"))) {
            List<Object> found = new ArrayList<>();
            for (Path file : (Iterable<Path>) files::iterator) {
                found.add(Files.getAttribute(file, "unix:ino"));
            }
            return Set.copyOf(found);
        }
    }

    private static Set<Long> ids(PeerProcess peer) {
        return peer.client().members().stream().map(Member::getID).collect(Collectors.toSet());
    }

    /** Restores all three directories to their original locations. */
    private void restore(Cluster cluster, Path backup) throws Exception {
        for (PeerProcess peer : cluster.peers()) {
            Files.move(peer.data(), lost(peer));
            new Restorer()
                    .restore(
                            backup.toString(),
                            NewCluster.member(cluster.initialCluster(), peer.name(), peer.data())
                                    .withBumpRevision(BUMP),
                            RestoreOptions.DEFAULTS);
        }
    }

    private Path lost(PeerProcess peer) {
        return directory.resolve(peer.name() + ".lost");
    }

    /**
     * Moves the peer's restored directory aside and puts its old directory back. Returns the restored directory's path.
     */
    private Path keepForLater(PeerProcess peer) throws IOException {
        Path restored = directory.resolve(peer.name() + ".restored");
        Files.move(peer.data(), restored);
        Files.move(lost(peer), peer.data());
        return restored;
    }

    private void assertCannotJoin(Cluster cluster, Path restored) throws Exception {
        PeerProcess old = cluster.peer(3);
        old.start();
        Await.until("it logs why it cannot join", () -> old.logged().contains("another cluster responds there"));
        assertFalse(old.status().getReady(), "an old member joined the new cluster");
        cluster.peer(1).client().put("while-the-old-one-runs", "x");
        old.kill();
        Files.move(old.data(), directory.resolve("n3.old"));
        Files.move(restored, old.data());
    }

    /** A restored cluster's Raft log does not contain the restored data, so a wiped peer must fetch a snapshot. */
    private static void assertRejoinsAfterWipe(Cluster cluster, PeerProcess peer) {
        peer.kill();
        peer.wipe();
        peer.start();
        peer.awaitReady();
        cluster.assertSameState();
        assertEquals(2 * KEYS + 1, peer.client().all("key-").size());
    }
}
