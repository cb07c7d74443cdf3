package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.ratis.storage.WrittenRaftLog;
import io.cairn.consensus.ratis.workaround.RaftCallGuard;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a candidate whose only other voter does not respond yet, for example because both have just started. */
class LateVoterIT {
    private static final long CLUSTER = 9;

    /** Long enough for one election only. */
    private static final Duration PATIENT = Duration.ofSeconds(20);

    /** Long enough for several elections. */
    private static final long SILENCE_MILLIS = 1500;

    /** More attempts than exponential backoff would allow in a minute. */
    private static final int ATTEMPTS = 20;

    @TempDir
    Path directory;

    private final Delivered delivered = new Delivered();

    /** The times at which the voter received vote requests. */
    private final BlockingQueue<Long> asked = new LinkedBlockingQueue<>();

    @Test
    void shouldRetryAnUnreachableVoter() throws Exception {
        int port = Ports.free();
        try (ServerSocket voter = new ServerSocket(0, ATTEMPTS, InetAddress.getLoopbackAddress())) {
            Configuration both = new Configuration(
                    List.of(
                            new Participant(1, "127.0.0.1:" + port, true),
                            new Participant(2, "127.0.0.1:" + voter.getLocalPort(), true)),
                    List.of());
            try (RatisServer server = raft(port, both, Duration.ofMillis(200))) {
                server.start(CLUSTER);
                server.acceptRaftCalls();
                assertTimeoutPreemptively(Duration.ofSeconds(50), () -> {
                    for (int i = 0; i < ATTEMPTS; i++) {
                        voter.accept().close();
                    }
                });
            }
        }
    }

    /** The voter's port is open, but the voter rejects vote requests because it is still starting. */
    @Test
    void shouldRetryAVoterThatHasNotJoinedYet() throws Exception {
        withRefusingVoter(PATIENT, server -> {
            server.acceptRaftCalls();
            long first = asked.take();
            Long next = asked.poll(60, TimeUnit.SECONDS);
            assertTrue(next != null && next - first < PATIENT.toNanos() / 2, "that was another election");
        });
    }

    @Test
    void shouldPrepareItsOwnVoteDuringThePreVote() throws Exception {
        withRefusingVoter(Duration.ofMillis(200), server -> {
            server.acceptRaftCalls();
            Path staged = RatisLog.directory(directory, CLUSTER).resolve("raft-meta.copy.tmp");
            Await.until("its vote is staged", Duration.ofSeconds(20), () -> Files.exists(staged));
        });
    }

    @Test
    void shouldRequestNoVotesBeforeItHasJoined() throws Exception {
        withRefusingVoter(Duration.ofMillis(200), server -> {
            assertNull(asked.poll(SILENCE_MILLIS, TimeUnit.MILLISECONDS));
            server.acceptRaftCalls();
            assertNotNull(asked.poll(60, TimeUnit.SECONDS));
        });
    }

    /** The voter went down before the cluster's first entry reached it. */
    @Test
    void shouldCountTheVoteOfAPeerWithAnEmptyLog() throws Exception {
        assertElectedDespite(
                reply -> reply.setLastEntry(TermIndex.valueOf(0, -1).toProto()));
    }

    private void assertElectedDespite(UnaryOperator<RequestVoteReplyProto.Builder> change) throws Exception {
        ScriptedPeer voter = new ScriptedPeer() {
            @Override
            RequestVoteReplyProto vote(RequestVoteRequestProto request) throws Exception {
                return change.apply(super.vote(request).toBuilder()).build();
            }
        };
        int port = Ports.free();
        Configuration both = new Configuration(
                List.of(new Participant(1, "127.0.0.1:" + port, true), new Participant(2, voter.listen(), true)),
                List.of());
        new WrittenRaftLog(directory, CLUSTER)
                .term(1)
                .configuration(1, both.current())
                .open(0);
        RatisLog.files(directory, CLUSTER).startFrom(both, 1);
        try (voter;
                RatisServer server = raft(port, both, Duration.ofMillis(200))) {
            server.start(CLUSTER);
            server.acceptRaftCalls();
            Await.until("it is elected", server.raft()::leads);
        }
    }

    private interface Trial {
        void run(RatisServer server) throws Exception;
    }

    private void withRefusingVoter(Duration electionTimeout, Trial trial) throws Exception {
        int port = Ports.free();
        ScriptedPeer voter = new RefusingVoter();
        Configuration both = new Configuration(
                List.of(new Participant(1, "127.0.0.1:" + port, true), new Participant(2, voter.listen(), true)),
                List.of());
        try (RatisServer server = raft(port, both, electionTimeout)) {
            server.start(CLUSTER);
            trial.run(server);
        } finally {
            voter.close();
        }
    }

    private final class RefusingVoter extends ScriptedPeer {
        @Override
        RequestVoteReplyProto vote(RequestVoteRequestProto request) throws Exception {
            asked.add(System.nanoTime());
            throw new IOException(RaftCallGuard.NOT_YET);
        }
    }

    private RatisServer raft(int port, Configuration members, Duration electionTimeout) throws IOException {
        return delivered.raft(
                new RatisServer.Options(directory, 1, "127.0.0.1", port, electionTimeout), CLUSTER, members);
    }
}
