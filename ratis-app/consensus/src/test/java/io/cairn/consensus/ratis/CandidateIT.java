package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.consensus.ratis.convert.RaftIds;
import io.cairn.consensus.ratis.storage.TermDurability;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer.Division;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a candidate with a real Raft log. The only other voter grants every vote, and records what the candidate had
 * persisted when the request arrived. A candidate that requests votes too early and then loses power forgets that it
 * voted for itself. It could then vote for another peer in the same term, and that term would have two leaders.
 */
class CandidateIT {
    private static final long CLUSTER = 9;
    private static final long CANDIDATE = 1;
    private static final long VOTER = 2;

    /** Long enough for several elections. */
    private static final long SILENCE_MILLIS = 1500;

    /** The state on the candidate's disk when it requested a vote in this term. */
    private record Asked(long term, long termOnDisk, String voteOnDisk, int syncs) {}

    @TempDir
    Path directory;

    private final Delivered delivered = new Delivered();
    private final BlockingQueue<Asked> asked = new LinkedBlockingQueue<>();
    private final BlockingQueue<Long> termsAtPreVotes = new LinkedBlockingQueue<>();
    private final BlockingQueue<Path> syncs = new LinkedBlockingQueue<>();
    private final CountDownLatch tried = new CountDownLatch(1);
    private final CountDownLatch disk = new CountDownLatch(1);
    private volatile boolean broken;
    private volatile long voteMillis;
    private ScriptedPeer voter;
    private RatisServer server;

    @BeforeEach
    void start() throws IOException {
        voter = new Voter();
        int port = Ports.free();
        Configuration both = new Configuration(
                List.of(
                        new Participant(CANDIDATE, "127.0.0.1:" + port, true),
                        new Participant(VOTER, voter.listen(), true)),
                List.of());
        server = new RatisServer(
                new RatisServer.Options(directory, CANDIDATE, "127.0.0.1", port, Duration.ofMillis(200)),
                delivered.connections(),
                CLUSTER,
                both,
                new TermDurability(delivered::failed, this::sync));
    }

    /** Simulates a sync that blocks until the test releases it, and then succeeds or fails. */
    private void sync(Path current) throws IOException {
        tried.countDown();
        try {
            assertTrue(disk.await(60, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
        if (broken) {
            throw new IOException("disk is gone");
        }
        syncs.add(current);
    }

    private void takePart() throws Exception {
        server.start(CLUSTER);
        server.acceptRaftCalls();
        assertTrue(tried.await(60, TimeUnit.SECONDS), "it did not make its vote durable");
    }

    @AfterEach
    void stop() throws Exception {
        disk.countDown();
        server.close();
        voter.close();
    }

    @Test
    void shouldRequestVotesOnlyAfterItsOwnIsDurable() throws Exception {
        takePart();
        assertNull(asked.poll(SILENCE_MILLIS, TimeUnit.MILLISECONDS), "asked before its own vote was durable");
        disk.countDown();
        Asked first = asked.poll(60, TimeUnit.SECONDS);
        assertEquals(first.term(), first.termOnDisk(), "the term that it asks for votes in");
        assertEquals(RaftIds.peerId(CANDIDATE).toString(), first.voteOnDisk(), "its own vote");
        assertTrue(first.syncs() > 0, "the directory that holds them was not synced");
        assertEquals(RatisLog.directory(directory, CLUSTER), syncs.peek());
    }

    /** The error ends Ratis' election thread, and the peer stays a candidate. */
    @Test
    void shouldCampaignAgainAfterAFailedWriteOfItsTerm() throws Exception {
        disk.countDown();
        server.start(CLUSTER);
        Path obstacle =
                Files.createDirectory(RatisLog.directory(directory, CLUSTER).resolve("raft-meta.tmp"));
        Path contents = Files.createFile(obstacle.resolve("file"));
        server.acceptRaftCalls();
        Await.until("it has raised its term in memory", () -> server.raft().term() > 0);
        assertNull(asked.poll(SILENCE_MILLIS, TimeUnit.MILLISECONDS), "asked although its own vote was not written");

        Files.delete(contents);
        Files.deleteIfExists(obstacle);

        assertNotNull(asked.poll(20, TimeUnit.SECONDS), "it never campaigned again");
        assertEquals(List.of(), List.copyOf(delivered.failures));
    }

    @Test
    void shouldWinAPreVoteBeforeItRaisesItsTerm() throws Exception {
        takePart();

        assertEquals(0L, termsAtPreVotes.peek());
    }

    @Test
    void shouldRequestNoVotesAndStopWhenItsVoteCannotBeMadeDurable() throws Exception {
        broken = true;
        disk.countDown();
        takePart();
        assertEquals("write of the term", delivered.failures.poll(60, TimeUnit.SECONDS));
        assertNull(asked.poll(SILENCE_MILLIS, TimeUnit.MILLISECONDS));
    }

    /** The voter takes five election timeouts, as if each of its three syncs took longer than one. */
    @Test
    void shouldWaitLongerAfterEachElectionUntilASlowVoteCounts() throws Exception {
        voteMillis = 1000;
        disk.countDown();
        takePart();
        Await.until("it is elected", server.raft()::leads);
    }

    @Test
    void shouldLeaveNoThreadOfItsTermBehind() throws Exception {
        disk.countDown();
        takePart();
        Await.until("it is elected", server.raft()::leads);
        Division division = server.raft().division();
        Await.until("Ratis has started its thread", () -> hasLeaderThread(division));

        server.close();

        Await.until("that thread has ended", Duration.ofSeconds(3), () -> !hasLeaderThread(division));
    }

    private static boolean hasLeaderThread(Division division) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> division.getThreadGroup().equals(thread.getThreadGroup())
                        && thread.getClass().getName().endsWith("EventProcessor"));
    }

    private Asked onDisk(long term) {
        Properties written = new Properties();
        try (Reader reader =
                Files.newBufferedReader(RatisLog.directory(directory, CLUSTER).resolve("raft-meta"))) {
            written.load(reader);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return new Asked(
                term, Long.parseLong(written.getProperty("term")), written.getProperty("votedFor"), syncs.size());
    }

    private final class Voter extends ScriptedPeer {
        @Override
        RequestVoteReplyProto vote(RequestVoteRequestProto request) throws Exception {
            // A pre-vote promises nothing, so nothing has to be durable for it.
            if (!request.getPreVote()) {
                asked.add(onDisk(request.getCandidateTerm()));
                new CompletableFuture<>()
                        .completeOnTimeout(null, voteMillis, TimeUnit.MILLISECONDS)
                        .join();
            } else {
                termsAtPreVotes.add(request.getCandidateTerm());
            }
            return super.vote(request);
        }
    }
}
