package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Fsyncs;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.storage.TermDurability;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.RaftServer.Division;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a follower with a real Raft log. Before it acknowledges an entry, it must have synced the directory since it
 * last created or renamed a segment file.
 */
class RaftLogDurabilityIT {
    private static final long CLUSTER = 9;
    private static final long LEADER = 1;
    private static final long FOLLOWER = 2;

    @TempDir
    Path directory;

    private final Delivered delivered = new Delivered();
    private volatile Set<String> durable = Set.of();
    private volatile int syncs;
    private volatile long syncedIndexAtLastSync;
    private int port;
    private RatisServer server;

    @BeforeEach
    void start() throws Exception {
        port = Ports.free();
        Configuration members = new Configuration(
                List.of(
                        new Participant(LEADER, "127.0.0.1:" + Ports.free(), true),
                        new Participant(FOLLOWER, "127.0.0.1:" + port, false)),
                List.of());
        server = new RatisServer(
                new RatisServer.Options(directory, FOLLOWER, "127.0.0.1", port, Duration.ofSeconds(1)),
                delivered.connections(),
                CLUSTER,
                members,
                new TermDurability(delivered::failed, this::sync));
        server.start(CLUSTER);
        server.acceptRaftCalls();
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private synchronized void sync(Path current) throws IOException {
        durable = names(current);
        syncs++;
        syncedIndexAtLastSync = new RaftLogFiles(current).syncedIndex();
    }

    private static Set<String> names(Path current) throws IOException {
        try (Stream<Path> files = Files.list(current)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("log_"))
                    .collect(Collectors.toSet());
        }
    }

    /** @param before the term of the previous entry */
    private void append(long term, long before, long index) throws Exception {
        assertTrue(ForgedHeartbeat.isTaken(request(term, before, index), port));
        assertEquals(names(server.raft().files().directory()), durable);
        assertEquals(index + 1, server.raft().files().syncedIndex());
    }

    private static AppendEntriesRequestProto request(long term, long before, long index) {
        AppendEntriesRequestProto heartbeat = new ForgedHeartbeat(CLUSTER, term, LEADER, FOLLOWER, 0).request();
        AppendEntriesRequestProto.Builder append = heartbeat.toBuilder()
                .addEntries(LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(index)
                        .setMetadataEntry(MetadataProto.getDefaultInstance()));
        if (index > 0) {
            append.setPreviousLog(TermIndexProto.newBuilder().setTerm(before).setIndex(index - 1));
        }
        return append.build();
    }

    /**
     * Sends two heartbeats to get the term synced. The follower syncs a term before reporting it in its second reply.
     */
    private void settle(long term) throws Exception {
        ForgedHeartbeat heartbeat = new ForgedHeartbeat(CLUSTER, term, LEADER, FOLLOWER, 0);
        assertTrue(heartbeat.heardAt(port));
        assertTrue(heartbeat.heardAt(port));
    }

    @Test
    void shouldSyncTheDirectoryBeforeItAcknowledgesAnEntryInANewFile() throws Exception {
        append(1, 0, 0);
        append(1, 1, 1);
        append(2, 1, 2);
        assertEquals(Set.of("log_0-1", "log_inprogress_2"), durable);
    }

    /** Every new term begins a segment, so each sync at this point makes a failover slower. */
    @Test
    void shouldSyncAClosedSegmentOnlyIfItWasTruncated() throws Throwable {
        Path current = server.raft().files().directory();
        append(1, 0, 0);
        append(1, 1, 1);

        assertFalse(Fsyncs.during(() -> append(2, 1, 2)).contains(current.resolve("log_0-1")));
        assertTrue(Fsyncs.during(() -> append(3, 1, 1)).contains(current.resolve("log_0-0")));
    }

    /** Ratis removes the preallocated zeros when it closes a segment, and a power loss can bring them back. */
    @Test
    void shouldReadAndTruncateAClosedSegmentThatEndsWithZeros() throws Exception {
        append(1, 0, 0);
        append(1, 1, 1);
        append(2, 1, 2);
        RaftLogFiles files = server.raft().files();
        stop();
        Files.write(files.directory().resolve("log_0-1"), new byte[4 << 20], StandardOpenOption.APPEND);

        assertNull(files.read(0, null).corruption());
        start();
        append(2, 2, 3);
        append(3, 1, 1);

        assertEquals(Set.of("log_0-0", "log_inprogress_1"), durable);
        assertNull(files.read(0, null).corruption());
    }

    /** The new file has the name of the old one. */
    @Test
    void shouldSyncTheDirectoryAfterAnotherLeaderReplacedAWholeFile() throws Exception {
        append(1, 0, 0);
        append(2, 1, 1);
        settle(3);
        int before = syncs;
        append(3, 1, 1);
        assertEquals(Set.of("log_0-0", "log_inprogress_1"), durable);
        assertTrue(syncs > before, "the file that has the name now was never synced");
    }

    /** The test observes the synced index at the directory sync, just before a segment's first entry is synced. */
    @Test
    void shouldLowerTheSyncedIndexBeforeATruncationAndRaiseItOnlyAfterTheFsync() throws Exception {
        append(1, 0, 0);
        append(1, 1, 1);
        append(1, 1, 2);
        settle(2);
        append(2, 1, 1);
        assertEquals(1, syncedIndexAtLastSync);
    }

    /**
     * If the new name already exists, Ratis fails between truncating the segment and renaming it. This leaves the same
     * files as a kill would.
     */
    @Test
    void shouldRecoverFromAKillBetweenShorteningAClosedSegmentAndRenamingIt() throws Exception {
        append(1, 0, 0);
        append(1, 1, 1);
        append(2, 1, 2);
        RaftLogFiles files = server.raft().files();
        Path segment = files.directory().resolve("log_0-1");
        long length = Files.size(segment);
        Division division = Objects.requireNonNull(server.raft().division());
        Path obstacle = Files.createFile(files.directory().resolve("log_0-0"));

        CompletableFuture.runAsync(() -> assertDoesNotThrow(() -> ForgedHeartbeat.isTaken(request(3, 1, 1), port)));
        Await.until("the segment is shortened", () -> segment.toFile().length() < length);
        // If this test closed the division first, Ratis would continue with its next task after the failure.
        Await.until(
                "Ratis has given up",
                () -> division.getInfo().getLifeCycleState().isClosingOrClosed());
        server.close();
        Files.delete(obstacle);
        files.cut(Objects.requireNonNull(files.read(0, null).corruption()));

        assertEquals(Set.of("log_0-0"), names(files.directory()));
        assertNull(files.read(0, null).corruption());
    }

    @Test
    void shouldNotSyncTheDirectoryForEachEntry() throws Exception {
        append(1, 0, 0);
        settle(1);
        int before = syncs;
        append(1, 1, 1);
        append(1, 1, 2);
        assertEquals(before, syncs);
    }
}
