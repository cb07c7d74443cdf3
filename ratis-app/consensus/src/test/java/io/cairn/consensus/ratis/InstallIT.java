package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.testkit.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Peer 1 has a real, empty Raft log. The test forges the requests that peers 2 and 3 send to it as leaders. */
class InstallIT {
    private static final long CLUSTER = 9;
    private static final EntryId CLAIM = new EntryId(1, 520);

    @TempDir
    Path directory;

    private final Receiver receiver = new Receiver();
    private RatisServer server;
    private int port;

    /** @param first the first entry in the Raft log of the requesting leader */
    private record Wanted(long leader, EntryId first, CompletableFuture<@Nullable EntryId> fetched) {}

    private static final class Receiver extends Delivered {
        final BlockingQueue<Wanted> wanted = new LinkedBlockingQueue<>();
        final BlockingQueue<EntryId> installed = new LinkedBlockingQueue<>();

        @Override
        public CompletableFuture<@Nullable EntryId> fetch(long leader, EntryId first, Configuration members) {
            Wanted now = new Wanted(leader, first, new CompletableFuture<>());
            wanted.add(now);
            return now.fetched();
        }

        @Override
        public void install() {
            last = CLAIM;
            purgeLimit.reset(CLAIM);
            installed.add(CLAIM);
        }
    }

    @BeforeEach
    void start() throws Exception {
        port = Ports.free();
        Configuration members = new Configuration(
                List.of(
                        new Participant(1, "127.0.0.1:" + port, true),
                        new Participant(2, "127.0.0.1:" + Ports.free(), true),
                        new Participant(3, "127.0.0.1:" + Ports.free(), true)),
                List.of());
        server = RatisServer.open(
                new RatisServer.Options(directory, 1, "127.0.0.1", port, Duration.ofSeconds(2)),
                receiver.connections(),
                CLUSTER,
                members);
        server.start(CLUSTER);
        server.acceptRaftCalls();
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    private InstallSnapshotResult ask(long leader, long term, long first) throws Exception {
        return new ForgedInstall(CLUSTER, term, leader, 1, first).askedAt(port);
    }

    /** Returns whether the peer accepts a heartbeat from this leader. */
    private boolean follows(long leader, long term) throws Exception {
        return new ForgedHeartbeat(CLUSTER, term, leader, 1, 0).heardAt(port);
    }

    private Wanted wanted() throws InterruptedException {
        Wanted next = receiver.wanted.poll(60, TimeUnit.SECONDS);
        assertTrue(next != null, "nothing is fetched");
        return next;
    }

    /** Starts a snapshot install for the leader of term 5, whose Raft log begins at index 500. */
    private Wanted begin() throws Exception {
        assertEquals(InstallSnapshotResult.IN_PROGRESS, ask(2, 5, 500));
        Wanted first = wanted();
        assertEquals(2, first.leader());

        return first;
    }

    @Test
    void shouldInstallTheFetchedSnapshotAtTheNextRequest() throws Exception {
        begin().fetched().complete(CLAIM);
        assertEquals(InstallSnapshotResult.SNAPSHOT_INSTALLED, ask(2, 5, 510));
        assertEquals(CLAIM, receiver.installed.poll(60, TimeUnit.SECONDS));
        assertTrue(follows(2, 5));
        assertTrue(follows(3, 6));
        assertEquals(List.of(), List.copyOf(receiver.failures));
    }

    @Test
    void shouldReportThatNoSnapshotIsAvailable() throws Exception {
        begin().fetched().complete(null);
        assertEquals(InstallSnapshotResult.SNAPSHOT_UNAVAILABLE, ask(2, 5, 500));
        assertTrue(follows(2, 5));
    }

    /** The new leader's Raft log may still have the entries that the peer needs. */
    @Test
    void shouldFollowAnotherLeaderWhileItStillFetches() throws Exception {
        Wanted first = begin();
        assertTrue(follows(3, 6), "stuck");
        assertTrue(first.fetched().isCompletedExceptionally(), "it is fetched for nobody");
    }

    @Test
    void shouldFollowAnotherLeaderAfterTheFetchHasFinished() throws Exception {
        begin().fetched().complete(CLAIM);
        assertTrue(follows(3, 6), "stuck");
        assertEquals(List.of(), List.copyOf(receiver.failures));
    }

    @Test
    void shouldFollowAnotherLeaderWhenTheFirstHadNoSnapshot() throws Exception {
        begin().fetched().complete(null);
        assertTrue(follows(3, 6), "stuck");
    }

    /** The second request comes from another leader, or from the same leader in a later term. */
    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void shouldFetchForANewLeaderWhoseLogBeginsEarlier(long leader) throws Exception {
        begin().fetched().complete(CLAIM);
        assertEquals(InstallSnapshotResult.IN_PROGRESS, ask(leader, 6, 300));
        Wanted second = wanted();
        assertEquals(leader, second.leader());
        assertEquals(new EntryId(1, 300), second.first());
        second.fetched().complete(CLAIM);
        assertEquals(InstallSnapshotResult.SNAPSHOT_INSTALLED, ask(leader, 6, 300));
        assertEquals(CLAIM, receiver.installed.poll(60, TimeUnit.SECONDS));
        assertTrue(follows(leader, 6));
    }

    @Test
    void shouldFetchAgainAfterAFailure() throws Exception {
        begin().fetched().completeExceptionally(new IOException("cut"));
        assertEquals(InstallSnapshotResult.IN_PROGRESS, ask(2, 5, 510));
        assertEquals(new EntryId(1, 510), wanted().first());
    }

    @Test
    void shouldNotFetchWhatItHasInstalled() throws Exception {
        begin().fetched().complete(CLAIM);
        assertEquals(InstallSnapshotResult.SNAPSHOT_INSTALLED, ask(2, 5, 500));
        assertEquals(InstallSnapshotResult.ALREADY_INSTALLED, ask(2, 5, CLAIM.index() + 1));
        assertEquals(InstallSnapshotResult.IN_PROGRESS, ask(2, 5, CLAIM.index() + 2));
    }
}
