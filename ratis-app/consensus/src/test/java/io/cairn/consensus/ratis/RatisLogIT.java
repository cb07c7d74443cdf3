package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.consensus.ratis.workaround.OpenSegment;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.batch.Entry;
import io.cairn.store.batch.EntryCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.command.Envelope;
import io.cairn.store.keys.Put;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.testkit.Await;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.RaftServer.Division;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a single voter with a real Raft log. */
class RatisLogIT {
    private static final long CLUSTER = 9;
    private static final Duration WITHIN = Duration.ofSeconds(60);

    /** A leader steps down if its host stalls for longer than this, and these tests need a stable leader. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

    /** More entries of 1 MiB than fit in one segment file. */
    private static final int BLOCKED = 20;

    @TempDir
    Path directory;

    private final Delivered delivered = new Delivered();
    private RatisServer server;

    @BeforeEach
    void start() throws Exception {
        int port = Ports.free();
        Configuration alone = new Configuration(List.of(new Participant(1, "127.0.0.1:" + port, true)), List.of());
        server = RatisServer.open(
                new RatisServer.Options(directory, 1, "127.0.0.1", port, ELECTION_TIMEOUT),
                delivered.connections(),
                CLUSTER,
                alone);
        server.start(CLUSTER);
        server.acceptRaftCalls();
        Await.until("a ready leader", server.raft()::leadsReady);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private static Batch batch(long sequence) {
        return new Batch(1, 1, 1, sequence, List.of(Envelope.of(Put.of(Bytes.utf8("k"), Bytes.utf8("v")))));
    }

    private RefusedException.Reason refusal(long term, byte[] bytes) {
        return assertThrows(
                        RefusedException.class,
                        () -> server.raft().append(term, new Entry(0, List.of(batch(1))), bytes))
                .reason();
    }

    private void append(long sequence) throws Exception {
        Batch batch = batch(sequence);
        server.raft()
                .append(
                        server.raft().term(),
                        new Entry(0, List.of(batch)),
                        EntryCodec.encode(0, List.of(BatchCodec.encode(batch))));
        assertEquals(batch, delivered.batches.poll(60, TimeUnit.SECONDS));
    }

    @Test
    void shouldDeliverWhatItAppended() throws Exception {
        append(1);
        append(2);
        assertEquals(server.raft().term(), delivered.last.term());
        assertEquals(server.raft().commit(), delivered.last.index());
    }

    /** Ratis' leader reads the segments under the division's monitor alone when it advances the commit index. */
    @Test
    void shouldNotCloseASegmentWhileRatisHoldsItsMonitor() throws Exception {
        append(1);
        Division division = server.raft().division();
        Thread closing = new Thread(server.raft()::closeSegment);
        synchronized (division) {
            closing.start();
            Await.until("it waits or ends", () -> closing.getState() == Thread.State.BLOCKED || !closing.isAlive());
            assertNotEquals(0, OpenSegment.bytes(division));
        }
        Await.termination(closing);
        assertEquals(0, OpenSegment.bytes(division));
    }

    /** Ratis' apply thread needs the monitor of the purge limit, so holding it keeps a purge pending. */
    @Test
    void shouldNotFailAPurgeWhenTheTimeoutOfAnEarlierOneExpires() throws Exception {
        Duration brief = Duration.ofMillis(500);
        append(1);
        server.raft().purge(brief).exceptionally(slowHost -> null).join();
        CompletableFuture<?> later;
        synchronized (delivered.purgeLimit) {
            later = server.raft().purge(WITHIN);
            assertThrows(TimeoutException.class, () -> later.get(2 * brief.toMillis(), TimeUnit.MILLISECONDS));
        }
        later.get(WITHIN.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void shouldFailAPurgeWhenItsOwnTimeoutExpires() throws Exception {
        append(1);
        synchronized (delivered.purgeLimit) {
            CompletableFuture<?> purge = server.raft().purge(Duration.ofMillis(100));
            ExecutionException failure =
                    assertThrows(ExecutionException.class, () -> purge.get(WITHIN.toSeconds(), TimeUnit.SECONDS));
            assertInstanceOf(TimeoutIOException.class, failure.getCause());
        }
    }

    /** A snapshot install closes the Raft log at any time, and makes the purge needless. */
    @Test
    void shouldNotFailAPurgeOfAClosedRaftLog() throws Exception {
        append(1);
        server.close();
        delivered.purgeLimit.reset(delivered.last);
        assertNull(server.raft().purge(WITHIN).get(WITHIN.toSeconds(), TimeUnit.SECONDS));
    }

    /** Another peer may send a proposal too early. That must not terminate the thread that handles it. */
    @Test
    void shouldRejectProposalsWhileThereIsNoCluster(@TempDir Path other) throws IOException {
        RatisServer.Options options = new RatisServer.Options(other, 2, "127.0.0.1", Ports.free(), ELECTION_TIMEOUT);
        try (RatisServer early = RatisServer.open(options, delivered.connections(), 0, Configuration.EMPTY)) {
            RefusedException refused = assertThrows(
                    RefusedException.class, () -> early.raft().append(0, new Entry(0, List.of(batch(1))), new byte[1]));
            assertEquals(RefusedException.Reason.NOT_LEADER, refused.reason());
        }
    }

    /** A proposal for another term must neither get into the log nor cost this peer its leadership. */
    @Test
    void shouldRejectAProposalForAnotherTermAndContinueLeading() throws Exception {
        long term = server.raft().term();
        long end = server.raft().lastIndex();
        byte[] bytes = BatchCodec.encode(batch(1));
        assertEquals(RefusedException.Reason.WRONG_TERM, refusal(term - 1, bytes));
        assertEquals(RefusedException.Reason.WRONG_TERM, refusal(term + 1, bytes));
        assertEquals(end, server.raft().lastIndex());
        append(1);
        assertEquals(term, server.raft().term(), "it stepped down");
    }

    @Test
    void shouldRejectABatchThatIsTooLargeAndContinueLeading() throws Exception {
        long term = server.raft().term();
        assertEquals(RefusedException.Reason.TOO_LARGE, refusal(term, new byte[RatisLog.ENTRY_BYTES_MAX + 1]));
        append(1);
        assertEquals(term, server.raft().term());
    }

    /** The caller retries after this rejection, so the rejected change must never take effect later. */
    @Test
    void shouldRejectToChangeAConfigurationThatItDoesNotHave() {
        Configuration other = new Configuration(
                List.of(new Participant(1, "127.0.0.1:1", true), new Participant(7, "127.0.0.1:7", true)), List.of());
        Configuration now = server.raft().configuration();
        ExecutionException failure = assertThrows(
                ExecutionException.class,
                () -> server.raft().reconfigure(other, now.current()).get(WITHIN.toSeconds(), TimeUnit.SECONDS));
        RefusedException refused = assertInstanceOf(RefusedException.class, failure.getCause());
        assertEquals(RefusedException.Reason.TOO_BUSY, refused.reason());
        assertEquals(now, server.raft().configuration());
    }

    /** Ratis would wait for each learner to catch up, and reject all other changes meanwhile. */
    @Test
    void shouldAddAndRemoveLearnersThatNeverRespond() throws Exception {
        Participant self = server.raft().configuration().current().get(0);
        Participant first = new Participant(7, "127.0.0.1:" + Ports.free(), false);
        Participant second = new Participant(8, "127.0.0.1:" + Ports.free(), false);
        for (List<Participant> next :
                List.of(List.of(self, first), List.of(self, first, second), List.of(self, second))) {
            server.raft().reconfigure(server.raft().configuration(), next).get(WITHIN.toSeconds(), TimeUnit.SECONDS);
            assertEquals(
                    Set.copyOf(next), Set.copyOf(server.raft().configuration().current()));
        }
        append(1);
    }

    @Test
    void shouldRejectToChangeTwoVotersConcurrently() {
        Configuration now = server.raft().configuration();
        List<Participant> swapped = List.of(new Participant(7, "127.0.0.1:7", true));
        assertThrows(IllegalArgumentException.class, () -> server.raft().reconfigure(now, swapped));
    }

    @Test
    void shouldKnowOfAllCommitsWhenItIsAlone() throws Exception {
        append(1);
        assertEquals(server.raft().commit(), server.raft().clusterCommit());
    }

    /** In both asynchronous flush modes, Ratis would run an additional thread that flushes in the background. */
    @Test
    void shouldFlushOnTheThreadThatWrites() throws Exception {
        append(1);
        List<String> threads = Thread.getAllStackTraces().keySet().stream()
                .map(Thread::getName)
                .filter(name -> name.contains("SegmentedRaftLogWorker"))
                .toList();
        assertFalse(threads.isEmpty(), "Ratis' log has a thread of another name now");
        assertTrue(threads.stream().noneMatch(name -> name.endsWith("-flush")), threads::toString);
    }

    /** A leader that continued after its Raft log failed would remain leader forever and commit nothing. */
    @Test
    void shouldReportAFailedLogWrite() throws Exception {
        append(1);
        // With a dangling symbolic link, Ratis finds no segment file and cannot create one either.
        Path files = server.raft().files().directory();
        for (long index = server.raft().lastIndex(); index < server.raft().lastIndex() + BLOCKED; index++) {
            Files.createSymbolicLink(files.resolve("log_inprogress_" + index), directory.resolve("nowhere/file"));
        }
        int appended = 0;
        try {
            for (; delivered.failures.isEmpty() && appended < BLOCKED; appended++) {
                server.raft()
                        .append(server.raft().term(), new Entry(0, List.of(batch(2 + appended))), new byte[1 << 20]);

                int submitted = appended + 1;
                Await.until(
                        "it is applied, or fails",
                        () -> delivered.batches.size() == submitted || !delivered.failures.isEmpty());
            }
        } catch (RefusedException noticed) {
            assertNotEquals(RefusedException.Reason.TOO_LARGE, noticed.reason());
        }
        assertEquals("write of the Raft log", delivered.failures.poll(60, TimeUnit.SECONDS));
        assertTrue(delivered.batches.size() < appended, "what was not written was committed");
    }

    /** The vote guard relies on reading the term from the file to which Ratis writes it. */
    @Test
    void shouldReadTheTermThatRatisPersisted() throws Exception {
        assertEquals(server.raft().term(), server.raft().files().term());
        assertTrue(server.raft().files().exists());
        assertEquals(1, server.raft().extent().firstIndex());
    }
}
