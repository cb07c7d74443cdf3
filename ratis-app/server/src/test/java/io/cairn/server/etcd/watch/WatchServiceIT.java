package io.cairn.server.etcd.watch;

import static io.cairn.server.etcd.watch.LiveStore.delete;
import static io.cairn.server.etcd.watch.LiveStore.put;
import static io.cairn.server.etcd.watch.LiveStore.txn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.Role;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.Event.EventType;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchCreateRequest.FilterType;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.server.rpc.FakePeer;
import io.cairn.server.rpc.TestServer;
import io.cairn.server.rpc.WatchClient;
import io.cairn.store.command.Operation;
import io.cairn.store.keys.Compact;
import io.cairn.testkit.Await;
import io.grpc.Metadata;
import io.grpc.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** etcd's Watch over the wire, on a real store. */
class WatchServiceIT {
    private static final ByteString OPEN_END = ByteString.copyFrom(new byte[1]);
    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    @TempDir
    Path directory;

    private final TestServer server = new TestServer(Duration.ofMillis(100), Duration.ofMillis(50));
    private LiveStore live;
    private WatchClient watch;

    @BeforeEach
    void open() throws Exception {
        live = new LiveStore(directory.resolve("store"));
        live.store.listen(server.pump);
        server.peer.views = live::view;
        watch = WatchClient.of(server.channel);
    }

    @AfterEach
    void close() {
        watch.close();
        server.close();
        live.close();
        assertEquals(List.of(), List.copyOf(server.stops));
    }

    private static WatchCreateRequest.Builder key(String key) {
        return WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key));
    }

    private static WatchCreateRequest.Builder all() {
        return key("").setRangeEnd(OPEN_END);
    }

    private static List<String> text(List<Event> events) {
        return events.stream()
                .map(e -> e.getKv().getModRevision()
                        + (e.getType() == EventType.DELETE ? " del " : " put ")
                        + e.getKv().getKey().toStringUtf8()
                        + (e.hasPrevKv() ? " was " + e.getPrevKv().getValue().toStringUtf8() : ""))
                .toList();
    }

    @Test
    void shouldConfirmCreationBeforeDeliveringEvents() {
        live.apply(put("a", "1"));
        WatchResponse created = watch.create(all().setPrevKv(true)).next();
        assertTrue(created.getCreated());
        assertEquals(0, created.getWatchId());
        assertEquals(2, created.getHeader().getRevision());
        assertEquals(FakePeer.CLUSTER, created.getHeader().getClusterId());
        assertEquals(FakePeer.MEMBER, created.getHeader().getMemberId());
        assertEquals(FakePeer.TERM, created.getHeader().getRaftTerm());
        live.apply(txn(put("a", "2"), put("b", "3"), delete("b")));
        // Read the response before the next change, or both changes may arrive in one response.
        WatchResponse first = watch.next();
        live.apply(delete("a"));
        assertEquals(List.of("3 put a was 1", "3 put b", "3 del b"), text(first.getEventsList()));
        assertEquals(3, first.getHeader().getRevision());
        Event delete = watch.next().getEvents(0);
        assertEquals("4 del a was 2", text(List.of(delete)).get(0));
        assertEquals(0, delete.getKv().getCreateRevision());
        assertEquals(0, delete.getKv().getVersion());
    }

    /** Matches etcd 3.4.23, per the API notes and golden vectors. */
    @Test
    void shouldAssignIdsLikeEtcd() {
        for (long id : new long[] {7, 7, 0, 0, 2, 0}) {
            watch.create(all().setWatchId(id));
        }
        watch.cancel(1).cancel(1).create(all()).create(all().setWatchId(1)).progress();
        List<String> ids = new ArrayList<>();
        while (ids.size() < 10) {
            WatchResponse response = watch.next();
            String what = response.getCreated() ? "created " : response.getCanceled() ? "canceled " : "progress ";
            ids.add(what + response.getWatchId());
            if (response.getWatchId() == -1 && response.getCreated()) {
                assertTrue(response.getCanceled());
                assertEquals("mvcc: duplicate watch ID provided on the WatchStream", response.getCancelReason());
            }
        }
        assertEquals(
                List.of(
                        "created 7",
                        "created -1",
                        "created 0",
                        "created 1",
                        "created 2",
                        "created 3",
                        "canceled 1",
                        "created 4",
                        "created 1",
                        "progress -1"),
                ids);
    }

    /** As in etcd 3.4.23: 1100 revisions, watched from the first, arrive in batches of 1000 and 100. */
    @Test
    void shouldCatchUpInBatchesOfAThousandRevisions() {
        for (int i = 0; i < 1100; i++) {
            live.apply(put("a" + i, "v"));
        }
        watch.create(all().setStartRevision(2)).next();
        WatchResponse first = watch.next();
        WatchResponse second = watch.next();
        assertEquals(1000, first.getEventsCount());
        assertEquals(100, second.getEventsCount());
        assertEquals(1101, first.getHeader().getRevision());
        assertEquals(1101, second.getHeader().getRevision());
    }

    @Test
    void shouldRejectInvalidWatches() {
        WatchResponse empty =
                watch.create(key("b").setRangeEnd(ByteString.copyFromUtf8("b"))).next();
        assertTrue(empty.getCreated() && empty.getCanceled());
        assertEquals(-1, empty.getWatchId());
        assertEquals("mvcc: watcher range is empty", empty.getCancelReason());
        assertEquals(1, empty.getHeader().getRevision());
        WatchResponse negative = watch.create(key("b").setStartRevision(-1)).next();
        assertTrue(negative.getCreated() && negative.getCanceled());
        assertEquals(-1, negative.getWatchId());
        assertEquals("etcdserver: mvcc: required revision has been compacted", negative.getCancelReason());
        watch.send(WatchRequest.getDefaultInstance());
        assertTrue(watch.cancel(99).create(key("a")).next().getCreated(), "cancelling an unknown id gets no response");
    }

    @Test
    void shouldTreatAnEmptyKeyAsTheFirstKey() {
        watch.create(key("")).next();
        live.apply(put("a", "1"), put("\0", "2"));
        assertEquals(List.of("3 put \0"), text(watch.next().getEventsList()));
    }

    @Test
    void shouldCancelACompactedWatch() {
        live.apply(put("a", "1"), put("a", "2"), put("a", "3"), delete("a"), new Compact(5));
        live.collect();
        assertTrue(watch.create(all().setStartRevision(4)).next().getCreated());
        WatchResponse canceled = watch.next();
        assertTrue(canceled.getCanceled());
        assertEquals(5, canceled.getCompactRevision());
        assertEquals(0, canceled.getHeader().getRevision());
        assertEquals("", canceled.getCancelReason());
        assertEquals(1, watch.create(all().setStartRevision(5)).next().getWatchId(), "the id stays taken");
        assertEquals(List.of("5 del a"), text(watch.next().getEventsList()));
        assertTrue(watch.cancel(0).next().getCanceled());
    }

    @Test
    void shouldOmitFilteredEventsAndEmptyResponses() {
        watch.create(all().addFilters(FilterType.NOPUT)).next();
        watch.create(all().addFilters(FilterType.NODELETE)).next();
        live.apply(put("a", "1"));
        live.apply(delete("a"));
        // Either order is fine: events are ordered within a watch, but not across watches.
        Set<String> received = new HashSet<>();
        for (int i = 0; i < 2; i++) {
            WatchResponse response = watch.next();
            received.add(response.getWatchId() + ": " + text(response.getEventsList()));
        }
        assertEquals(Set.of("1: [2 put a]", "0: [3 del a]"), received);
    }

    @Test
    void shouldSendNothingOfAWatchThatWasCanceled() {
        watch.create(all()).next();
        watch.cancel(0);
        WatchResponse canceled = watch.next();
        assertTrue(canceled.getCanceled());
        assertEquals(0, canceled.getCompactRevision());
        assertEquals("", canceled.getCancelReason());
        live.apply(put("a", "1"));
        watch.create(all()).next();
        live.apply(put("a", "2"));
        assertEquals(1, watch.next().getWatchId());
    }

    @Test
    void shouldSendProgressToIdleWatches() {
        live.apply(put("b", "1"));
        watch.create(key("a").setProgressNotify(true)).next();
        WatchResponse progress = watch.next();
        assertEquals(0, progress.getWatchId());
        assertEquals(0, progress.getEventsCount());
        assertEquals(2, progress.getHeader().getRevision());
        watch.create(key("a").setProgressNotify(true).setStartRevision(100));
        live.apply(put("a", "1"));
        for (int i = 0; i < 5; i++) {
            WatchResponse next = watch.next();
            assertTrue(next.getWatchId() == 0 || next.getCreated(), "a watch of the future has made no progress");
        }
    }

    /** A two-megabyte response is split only if the client declares that it can reassemble fragments. */
    @Test
    void shouldFragmentOnlyOnRequest() {
        int count = 30;
        String value = "x".repeat(100 << 10);
        watch.create(all().setFragment(true)).next();
        watch.create(all()).next();
        live.apply(
                txn(IntStream.range(0, count).mapToObj(i -> put("k" + i, value)).toArray(Operation[]::new)));
        List<WatchResponse> chunks = new ArrayList<>();
        do {
            chunks.add(watch.next());
        } while (chunks.get(chunks.size() - 1).getFragment());
        assertEquals(2, chunks.size());
        for (WatchResponse chunk : chunks) {
            assertTrue(chunk.getSerializedSize() < (2 << 20));
            assertEquals(0, chunk.getWatchId());
            assertEquals(2, chunk.getHeader().getRevision());
        }
        assertEquals(
                count, chunks.stream().mapToInt(WatchResponse::getEventsCount).sum());
        WatchResponse complete = watch.next();
        assertEquals(1, complete.getWatchId());
        assertEquals(count, complete.getEventsCount());
        assertFalse(complete.getFragment());
    }

    /** As in etcd. Scripts send one request and then half-close the stream. */
    @Test
    void shouldKeepDeliveringAfterAHalfClose() {
        watch.create(all()).next();
        watch.halfClose();
        live.apply(put("k", "1"));
        assertEquals(1, watch.next().getEventsCount());
    }

    @Test
    void shouldTerminateWhenTheClientDoes() {
        WatchClient other = WatchClient.of(server.channel);
        other.create(all()).next();
        other.close();
        awaitWatches(0);
    }

    private void awaitWatches(int count) {
        Await.passes(() -> assertEquals(count, server.pump.watches()));
    }

    @Test
    void shouldNotifyClientsOfShutdown() {
        watch.create(all()).next();
        server.pump.close();
        Status end = watch.awaitEnd();
        assertEquals(ApiError.STOPPED.text(), end.getDescription());
        assertEquals(Status.Code.UNAVAILABLE, end.getCode());
        assertEquals(
                ApiError.STOPPED.text(),
                WatchClient.of(server.channel).awaitEnd().getDescription());
    }

    @Test
    void shouldCloseStreamsThatRequireALeaderWhenThereIsNone() {
        Metadata headers = new Metadata();
        headers.put(HAS_LEADER, "true");
        WatchClient bound = new WatchClient(server.channel, headers, Integer.MAX_VALUE);
        bound.create(all()).next();
        watch.create(all()).next();
        server.peer.leader = 0;
        Status end = bound.awaitEnd();
        assertEquals(Status.Code.UNAVAILABLE, end.getCode());
        assertEquals("etcdserver: no leader", end.getDescription());
        assertEquals(
                "etcdserver: no leader",
                new WatchClient(server.channel, headers, 1).awaitEnd().getDescription());
        awaitWatches(1);
        live.apply(put("a", "1"));
        assertEquals(
                List.of("2 put a"), text(watch.next().getEventsList()), "a stream that requires no leader continues");
    }

    /** If the Go client fails over and the new peer rejects the watch, the client ends the watch permanently. */
    @Test
    void shouldBeginDuringAnElection() {
        Metadata headers = new Metadata();
        headers.put(HAS_LEADER, "true");
        try (TestServer electing = new TestServer(Duration.ofMinutes(10), Duration.ofMinutes(1))) {
            electing.peer.leader = 0;
            WatchClient bound = new WatchClient(electing.channel, headers, Integer.MAX_VALUE);
            assertTrue(bound.create(all()).next().getCreated());
        }
    }

    @Test
    void shouldRejectOnALearner() {
        server.peer.role = Role.LISTENER;
        Status end = WatchClient.of(server.channel).awaitEnd();
        assertEquals(ApiError.LEARNER.text(), end.getDescription());
        assertEquals(Status.Code.FAILED_PRECONDITION, end.getCode());
    }
}
