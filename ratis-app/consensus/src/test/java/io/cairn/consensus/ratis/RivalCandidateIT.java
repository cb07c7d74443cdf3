package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.ratis.workaround.RaftCallGuard;
import io.cairn.consensus.transport.RpcMethod;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a candidate with a real Raft log. The only other voter also campaigns, and its id gives it priority. */
class RivalCandidateIT {
    private static final long CLUSTER = 9;
    private static final long RIVAL = 1;
    private static final long CANDIDATE = 2;
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

    @TempDir
    Path directory;

    private final int port = Ports.free();

    private interface Trial {
        void run(RatisServer server) throws Exception;
    }

    private void against(ScriptedPeer rival, Trial trial) throws Exception {
        Delivered delivered = new Delivered();
        Configuration both = new Configuration(
                List.of(
                        new Participant(CANDIDATE, "127.0.0.1:" + port, true),
                        new Participant(RIVAL, rival.listen(), true)),
                List.of());
        RatisServer server = delivered.raft(
                new RatisServer.Options(directory, CANDIDATE, "127.0.0.1", port, ELECTION_TIMEOUT), CLUSTER, both);
        try (server) {
            server.start(CLUSTER);
            server.acceptRaftCalls();
            trial.run(server);
        } finally {
            rival.close();
        }
    }

    /** Sends the same vote request in the opposite direction, and returns the candidate's reply. */
    private RequestVoteReplyProto stand(RequestVoteRequestProto theirs) {
        RaftRpcRequestProto header = theirs.getServerRequest();
        RequestVoteRequestProto own = theirs.toBuilder()
                .setServerRequest(
                        header.toBuilder().setRequestorId(header.getReplyId()).setReplyId(header.getRequestorId()))
                .build();
        return assertDoesNotThrow(
                () -> RequestVoteReplyProto.parseFrom(ScriptedPeer.send(port, RpcMethod.REQUEST_VOTE, own)));
    }

    @Test
    void shouldRequestVotesOnlyAfterTheRivalHadItsTurn() throws Exception {
        Equal rival = new Equal();
        against(rival, server -> {
            long waited = rival.asked.get(60, TimeUnit.SECONDS) - rival.stood.get(60, TimeUnit.SECONDS);
            assertTrue(waited >= ELECTION_TIMEOUT.toNanos() / 2, () -> "asked after " + waited + " ns");
        });
    }

    /** A rival that campaigns when the candidate first contacts it, and only then grants every request. */
    private final class Equal extends ScriptedPeer {
        final CompletableFuture<Long> stood = new CompletableFuture<>();
        final CompletableFuture<Long> asked = new CompletableFuture<>();

        @Override
        synchronized RequestVoteReplyProto vote(RequestVoteRequestProto request) throws Exception {
            if (!request.getPreVote()) {
                asked.complete(System.nanoTime());
            } else if (stood.complete(System.nanoTime())) {
                stand(request);
            }
            return super.vote(request);
        }
    }

    /**
     * The rival requests a vote in a later term. Ratis grants that vote only after the candidate's own election has
     * finished, so the candidate must stop retrying its own vote requests.
     */
    @Test
    void shouldAbandonItsElectionWhenALaterOneHasBegun() throws Exception {
        Ahead rival = new Ahead();
        against(rival, server -> {
            RequestVoteRequestProto first = rival.first.get(60, TimeUnit.SECONDS);
            long later = first.getCandidateTerm() + 1;
            CompletableFuture<RequestVoteReplyProto> vote = CompletableFuture.supplyAsync(() -> stand(
                    first.toBuilder().setPreVote(false).setCandidateTerm(later).build()));
            Await.until("it knows of the later one", () -> server.raft().term() == later);
            long before = rival.askedBefore(later);
            rival.answer.complete(null);
            assertTrue(vote.get(60, TimeUnit.SECONDS).getServerReply().getSuccess());
            assertEquals(before, rival.askedBefore(later));
        });
    }

    /** A rival that blocks until the test releases it, and then replies that it cannot vote yet. */
    private static final class Ahead extends ScriptedPeer {
        final CompletableFuture<RequestVoteRequestProto> first = new CompletableFuture<>();
        final CompletableFuture<Void> answer = new CompletableFuture<>();
        final Queue<Long> terms = new ConcurrentLinkedQueue<>();

        @Override
        RequestVoteReplyProto vote(RequestVoteRequestProto request) throws Exception {
            terms.add(request.getCandidateTerm());
            first.complete(request);
            answer.get(60, TimeUnit.SECONDS);
            throw new IOException(RaftCallGuard.NOT_YET);
        }

        long askedBefore(long term) {
            return terms.stream().filter(t -> t < term).count();
        }
    }
}
