package io.cairn.log.ratis.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.log.ratis.Delivered;
import io.cairn.log.ratis.convert.RaftIds;
import io.cairn.statemachine.Position;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Peer 2 leads in term 5 and wants a snapshot fetched: its log begins at 500. */
class InstallRepliesTest {
    private final CompletableFuture<@Nullable Position> fetching = new CompletableFuture<>();
    private final Delivered delivered = new Delivered() {
        @Override
        public CompletableFuture<@Nullable Position> install(long leader, Position first) {
            assertEquals(2, leader);
            assertEquals(new Position(4, 501), first);
            return fetching;
        }
    };
    private final InstallReplies install = new InstallReplies(delivered);
    private CompletableFuture<@Nullable TermIndex> result;

    @BeforeEach
    void begin() {
        result = install.begin(RaftIds.peerId(2), 5, TermIndex.valueOf(4, 500));
    }

    private void request(long leader, long term, long first) {
        install.beforeRequest(InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftIds.peerId(leader).toByteString()))
                .setLeaderTerm(term)
                .setNotification(NotificationProto.newBuilder()
                        .setFirstAvailableTermIndex(
                                TermIndexProto.newBuilder().setTerm(4).setIndex(first)))
                .build());
    }

    private void assertAbandoned() {
        assertTrue(result.isCompletedExceptionally(), "Ratis does not start over");
        assertEquals(List.of(), List.copyOf(delivered.failures));
    }

    @Test
    void shouldReleaseTheResultAtTheNextRequest() {
        request(2, 5, 500);
        assertFalse(result.isDone(), "released before the fetch finished");
        fetching.complete(new Position(4, 521));
        assertFalse(result.isDone(), "released without another request");
        request(2, 5, 510);
        assertEquals(TermIndex.valueOf(4, 520), result.join());
        install.consumed();
        install.leaderChanged(RaftIds.peerId(3), 6);
        assertEquals(List.of(), List.copyOf(delivered.failures));
    }

    @Test
    void shouldContinueWhenLeaderAndTermAreUnchanged() {
        install.leaderChanged(RaftIds.peerId(2), 5);
        install.consumed();
        fetching.complete(null);
        install.leaderChanged(RaftIds.peerId(2), 5);
        request(2, 5, 500);
        assertTrue(result.isDone());
        assertEquals(null, result.join());
    }

    @Test
    void shouldAbandonARunningFetchWhenTheLeaderChanges() {
        install.leaderChanged(RaftIds.peerId(3), 6);
        assertAbandoned();
        assertTrue(fetching.isCompletedExceptionally(), "the fetch continues");
    }

    @Test
    void shouldAbandonAFinishedFetchWhenTheLeaderChanges() {
        fetching.complete(new Position(4, 521));
        request(3, 6, 500);
        install.leaderChanged(RaftIds.peerId(3), 6);
        assertAbandoned();
    }

    /** It may have been killed while it deleted files of its log, and have them again. */
    @Test
    void shouldAbandonTheFetchWhenTheTermChanges() {
        fetching.complete(new Position(4, 521));
        request(2, 7, 500);
        install.leaderChanged(RaftIds.peerId(2), 7);
        assertAbandoned();
    }

    @Test
    void shouldAbandonTheFetchWhenTheLeaderReportsAnEarlierLogStart() {
        request(2, 5, 499);
        assertAbandoned();
        assertTrue(fetching.isCompletedExceptionally(), "the fetch continues");
    }

    @Test
    void shouldReportAFailedFetch() {
        fetching.completeExceptionally(new IOException("no peer has a snapshot"));
        assertAbandoned();
        install.leaderChanged(RaftIds.peerId(3), 6);
        assertAbandoned();
    }

    /** Ratis would refuse whatever any leader sends. */
    @Test
    void shouldStopThePeerWhenTheLeaderChangesBetweenRequestAndReply() {
        fetching.complete(new Position(4, 521));
        request(2, 5, 500);
        install.leaderChanged(RaftIds.peerId(3), 6);
        assertEquals(
                List.of("the log: it is blocked by a snapshot install of a former leader"),
                List.copyOf(delivered.failures));
    }
}
