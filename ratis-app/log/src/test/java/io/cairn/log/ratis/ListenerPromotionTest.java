package io.cairn.log.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.log.Role;
import io.cairn.log.ratis.convert.RaftIds;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A listener that is about to get its vote. */
class ListenerPromotionTest {
    private static final long CLUSTER = 9;
    private static final long LEADER = 1;
    /** No other test has one like it: their threads may still be ending. */
    private static final long LISTENER = 0x11573;

    private static final long TERM = 1;
    /** The forged leader sends no further heartbeats, and the new voter must not campaign during the test. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    Path directory;

    @Test
    void shouldEndTheElectionThreadOfTheListenerBeforeRatisMakesItAVoter() throws Exception {
        Delivered delivered = new Delivered();
        int port = Ports.free();
        Configuration members = new Configuration(
                List.of(
                        new Participant(LEADER, "127.0.0.1:" + Ports.free(), true),
                        new Participant(LISTENER, "127.0.0.1:" + port, false)),
                List.of());
        RatisServer server = delivered.log(
                new RatisServer.Options(directory, LISTENER, "127.0.0.1", port, ELECTION_TIMEOUT), CLUSTER, members);
        try (server) {
            server.start(CLUSTER);
            server.acceptRaftCalls();
            ForgedHeartbeat heartbeat = new ForgedHeartbeat(CLUSTER, TERM, LEADER, LISTENER, 0);
            assertTrue(heartbeat.heardAt(port));
            awaitElectionThreads(1);

            AppendEntriesRequestProto promotion = promotion(heartbeat);
            AppendEntriesRequestProto tooEarly = promotion.toBuilder()
                    .setPreviousLog(TermIndexProto.newBuilder().setTerm(TERM).setIndex(5))
                    .build();
            assertFalse(ForgedHeartbeat.isTaken(tooEarly, port), "entries before it are missing");
            assertEquals(Role.LISTENER, server.log().role());
            awaitElectionThreads(0);

            assertTrue(ForgedHeartbeat.isTaken(promotion, port));
            assertEquals(Role.FOLLOWER, server.log().role());
            awaitElectionThreads(1);
        }
    }

    /** A thread that has done its work is there for another moment. */
    private static void awaitElectionThreads(int wanted) {
        Await.until(wanted + " election threads", () -> electionThreads() == wanted);
    }

    private static long electionThreads() {
        String listener = RaftIds.peerId(LISTENER).toString();
        return Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.startsWith(listener) && name.endsWith("-FollowerState"))
                .count();
    }

    private static AppendEntriesRequestProto promotion(ForgedHeartbeat leader) {
        RaftConfigurationProto.Builder voters = RaftConfigurationProto.newBuilder();
        for (long id : new long[] {LEADER, LISTENER}) {
            voters.addPeers(RaftPeerProto.newBuilder()
                    .setId(RaftIds.peerId(id).toByteString())
                    .setAddress("127.0.0.1:1"));
        }
        return leader.request().toBuilder()
                .addEntries(LogEntryProto.newBuilder().setTerm(TERM).setIndex(0).setConfigurationEntry(voters))
                .build();
    }
}
