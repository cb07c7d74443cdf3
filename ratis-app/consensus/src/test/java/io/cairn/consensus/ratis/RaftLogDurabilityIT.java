package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.ratis.storage.TermDurability;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A follower on a real log. When it says that it has an entry, the directory must have been synced since the log's files got
 * their names.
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
    }

    private static Set<String> names(Path current) throws IOException {
        try (Stream<Path> files = Files.list(current)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.startsWith("log_"))
                    .collect(Collectors.toSet());
        }
    }

    /** @param before term of the entry before it */
    private void append(long term, long before, long index) throws Exception {
        AppendEntriesRequestProto heartbeat = new ForgedHeartbeat(CLUSTER, term, LEADER, FOLLOWER, 0).request();
        AppendEntriesRequestProto.Builder append = heartbeat.toBuilder()
                .addEntries(LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(index)
                        .setMetadataEntry(MetadataProto.getDefaultInstance()));
        if (index > 0) {
            append.setPreviousLog(TermIndexProto.newBuilder().setTerm(before).setIndex(index - 1));
        }
        assertTrue(ForgedHeartbeat.isTaken(append.build(), port));
        assertEquals(names(server.raft().files().directory()), durable);
    }

    /** The term is synced as well, before the follower names it, which it does from the second answer on. */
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
