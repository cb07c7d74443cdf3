package io.cairn.server.etcd.watch;

import static io.cairn.server.etcd.watch.LiveStore.delete;
import static io.cairn.server.etcd.watch.LiveStore.put;
import static io.cairn.server.etcd.watch.LiveStore.txn;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.WatchResponse;
import io.cairn.common.Bytes;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.MemoryPlan;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.Txn;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.Principal;
import io.cairn.store.model.TokenKey;
import io.cairn.store.users.AddRole;
import io.cairn.store.users.AddUser;
import io.cairn.store.users.EnableAuth;
import io.cairn.store.users.GrantPermission;
import io.cairn.store.users.GrantRole;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the pump's work one turn at a time, over a real store. */
class WatchDispatcherTest {
    static final WatchPump NO_PUMP = new WatchPump(
            () -> {
                throw new AssertionError("not started");
            },
            Duration.ofHours(1),
            MemoryPlan.DEFAULT,
            (what, why) -> {});
    private static final WatchSpec ALL = new WatchSpec(0, KeyRange.all(), 0, true, true, false, false, false);

    private final SimulatedTime time = new SimulatedTime();

    @TempDir
    Path directory;

    private final RecordingWatchListener listener = new RecordingWatchListener();
    private final WatchStream stream = new WatchStream(NO_PUMP, 1, null, listener);
    private LiveStore live;
    private WatchDispatcher dispatcher;

    @BeforeEach
    void open() throws Exception {
        live = new LiveStore(directory.resolve("store"));
        dispatcher = new WatchDispatcher(live::view, new ProgressTimer(Duration.ofHours(1), time), MemoryPlan.DEFAULT);
        dispatcher.open(stream);
    }

    @AfterEach
    void close() {
        live.close();
    }

    private static WatchSpec from(long start) {
        return new WatchSpec(0, KeyRange.all(), start, true, true, false, false, false);
    }

    private static WatchSpec key(String key) {
        return new WatchSpec(0, KeyRange.single(Bytes.utf8(key)), 0, true, true, false, false, false);
    }

    private void turns() {
        for (int i = 0; dispatcher.turn(); i++) {
            assertTrue(i < 100_000, "it never ends");
        }
    }

    private void puts(int count) {
        for (int i = 0; i < count; i++) {
            live.apply(put("k", "v" + i));
        }
    }

    @Test
    void shouldDeliverTheEventsOfARevisionTogether() {
        live.apply(put("a", "1"));
        dispatcher.create(stream, ALL);
        dispatcher.create(stream, key("b"));
        live.apply(txn(put("a", "2"), put("b", "1"), delete("a")), put("c", "1"));
        turns();
        assertEquals(List.of("3 a", "3 b", "3 del a", "4 c"), listener.events(0));
        assertEquals(1, listener.of(0).size(), "revisions that are applied together share a response");
        assertEquals(3, listener.of(1).get(0).getHeader().getRevision());
        assertEquals(4, listener.of(0).get(0).getHeader().getRevision());
        assertEquals(List.of("3 b"), listener.events(1));
    }

    @Test
    void shouldStartAtPastCurrentAndFutureRevisions() {
        puts(5);
        dispatcher.create(stream, from(4));
        dispatcher.create(stream, from(0));
        dispatcher.create(stream, from(7));
        dispatcher.create(stream, from(9));
        turns();
        assertEquals(6, listener.of(0).get(0).getHeader().getRevision(), "catching up: the store's revision");
        puts(3);
        turns();
        assertEquals(List.of("4 k", "5 k", "6 k", "7 k", "8 k", "9 k"), listener.events(0));
        assertEquals(List.of("7 k", "8 k", "9 k"), listener.events(1));
        assertEquals(List.of("7 k", "8 k", "9 k"), listener.events(2));
        assertEquals(List.of("9 k"), listener.events(3));
    }

    /** The broadcaster may still hold undelivered events from before the watch began, which the watch did not request. */
    @Test
    void shouldNotDeliverEventsFromBeforeTheWatch() {
        dispatcher.create(stream, ALL);
        puts(3);
        dispatcher.create(stream, ALL);
        dispatcher.create(stream, from(3));
        turns();
        assertEquals(List.of("2 k", "3 k", "4 k"), listener.events(0));
        assertEquals(List.of(), listener.events(1));
        assertEquals(List.of("3 k", "4 k"), listener.events(2));
    }

    @Test
    void shouldCatchUpAWatchWhileAnotherClientKeepsStartingAtTheOldestRevision() {
        puts(3 * WatchLimits.PAGE_REVISIONS);
        WatchStream greedy = new WatchStream(NO_PUMP, 2, null, new RecordingWatchListener());
        dispatcher.open(greedy);
        dispatcher.create(stream, from(3 * WatchLimits.PAGE_REVISIONS));

        for (long id = 0; id < 10; id++) {
            dispatcher.create(greedy, from(1));
            dispatcher.turn();
            dispatcher.cancel(greedy, id);
        }

        assertEquals(2, listener.events(0).size());
    }

    @Test
    void shouldLeaveWatchesForAdministratorsWhileAUserTakesAllItCan() {
        PasswordHash hash = new PasswordHash(Bytes.utf8("hash"));
        Bytes zero = Bytes.EMPTY.next();
        live.apply(
                new AddUser("root", false, hash),
                new GrantRole("root", "root"),
                new AddUser("eve", false, hash),
                new AddRole("all"),
                new GrantPermission("all", new Permission(Permission.Type.READ, zero, zero)),
                new GrantRole("eve", "all"),
                new EnableAuth(new TokenKey(zero)));
        WatchStream eve = new WatchStream(NO_PUMP, 2, new Principal("eve", 0), new RecordingWatchListener());
        WatchStream root = new WatchStream(NO_PUMP, 3, new Principal("root", 0), listener);
        long limit = MemoryPlan.DEFAULT.watches();

        LongStream.range(0, limit).forEach(i -> dispatcher.create(eve, key("k")));
        dispatcher.create(root, key("k"));

        assertEquals(0.66, (double) eve.cursors().size() / limit, 0.01);
        assertEquals(1, root.cursors().size());
    }

    @Test
    void shouldDeferAStalledStreamAndServeTheOthers() {
        RecordingWatchListener reader = new RecordingWatchListener();
        WatchStream other = new WatchStream(NO_PUMP, 2, null, reader);
        dispatcher.open(other);
        dispatcher.create(stream, ALL);
        dispatcher.create(other, ALL);
        listener.capacity = 1;
        puts(1);
        turns();
        puts(9);
        turns();
        assertEquals(1, listener.events(0).size());
        assertEquals(10, reader.events(0).size());
        assertEquals(1, dispatcher.cursors().slow());
        puts(5);
        turns();
        listener.capacity = Integer.MAX_VALUE;
        dispatcher.resume(stream);
        turns();
        assertEquals(reader.events(0), listener.events(0));
        assertEquals(0, dispatcher.cursors().slow());
    }

    /** Events that no longer fit in the window are served from the history. */
    @Test
    void shouldReadEvictedEventsFromTheHistory() {
        dispatcher.create(stream, ALL);
        listener.capacity = 0;
        String large = "x".repeat(64 << 10);
        int count = (int) (2 * MemoryPlan.DEFAULT.watchWindowBytes() / large.length());
        for (int i = 0; i < count; i++) {
            live.apply(put("k" + i, large));
            turns();
        }
        listener.capacity = Integer.MAX_VALUE;
        dispatcher.resume(stream);
        turns();
        assertEquals(count, listener.events(0).size());
        assertEquals("2 k0", listener.events(0).get(0));
        for (WatchResponse response : listener.of(0)) {
            assertTrue(response.getSerializedSize() < WatchLimits.PAGE_BYTES + 2 * large.length());
        }
    }

    /** A turn sends one page however large the backlog, and also serves the watches that are caught up. */
    @Test
    void shouldNotDelayOtherWatchesDuringALongCatchUp() {
        puts(3 * WatchLimits.PAGE_REVISIONS);
        dispatcher.create(stream, from(2));
        dispatcher.create(stream, key("a"));
        live.apply(put("a", "1"));
        assertTrue(dispatcher.turn());
        assertEquals(1, listener.events(1).size());
        assertEquals(WatchLimits.PAGE_REVISIONS, listener.events(0).size());
        turns();
        assertEquals(3 * WatchLimits.PAGE_REVISIONS + 1, listener.events(0).size());
    }

    @Test
    void shouldCancelAWatchThatStartsAtACompactedRevision() {
        puts(9);
        live.apply(new Compact(5));
        dispatcher.create(stream, from(4));
        dispatcher.create(stream, from(5));
        turns();
        assertEquals(List.of(), listener.events(0));
        assertEquals(5, listener.of(0).get(0).getCompactRevision());
        assertEquals(0, listener.of(0).get(0).getHeader().getRevision());
        assertEquals(List.of("5 k", "6 k", "7 k", "8 k", "9 k", "10 k"), listener.events(1));
        dispatcher.create(stream, new WatchSpec(0, KeyRange.all(), -1, true, true, false, false, false));
        assertEquals(
                "NEGATIVE_REVISION",
                listener.responses.get(listener.responses.size() - 1).getCancelReason());
    }

    @Test
    void shouldCancelALaggingWatchWhoseEventsWereCompacted() {
        puts(3);
        dispatcher.create(stream, from(2));
        listener.capacity = 0;
        turns();
        live.apply(new Compact(4));
        listener.capacity = Integer.MAX_VALUE;
        dispatcher.resume(stream);
        turns();
        assertEquals(4, listener.of(0).get(0).getCompactRevision());
    }

    /** The writes and the compaction are in one entry, so the revisions are compacted before the pump delivers them. */
    @Test
    void shouldNeverDropAnEventOfASyncedWatch() {
        dispatcher.create(stream, new WatchSpec(0, KeyRange.all(), 0, true, true, true, false, false));
        live.apply(put("a", "1"), put("a", "2"), delete("a"), put("b", "1"), new Compact(5));
        assertEquals(
                -1,
                live.store.tables().collectGarbage(100, dispatcher.broadcaster()::head),
                "a watch has yet to receive it");
        turns();
        assertEquals(List.of("2 a", "3 a", "4 del a", "5 b"), listener.events(0));
        assertEquals(
                "2", listener.of(0).get(0).getEvents(2).getPrevKv().getValue().toStringUtf8());
        assertTrue(live.store.tables().collectGarbage(100, dispatcher.broadcaster()::head) > 0);
    }

    @Test
    void shouldContinueOrReportCompactionAfterASnapshotInstall() throws Exception {
        try (LiveStore leader = new LiveStore(directory.resolve("leader"))) {
            dispatcher.create(stream, ALL);
            for (LiveStore store : List.of(leader, live)) {
                store.apply(put("a", "1"));
            }
            turns();
            for (int i = 0; i < 5; i++) {
                leader.apply(put("a", "v" + i));
            }
            leader.store.writeCheckpoint(directory.resolve("c1"));
            assertTrue(live.store.install(directory.resolve("c1")));
            turns();
            assertEquals(List.of("2 a", "3 a", "4 a", "5 a", "6 a", "7 a"), listener.events(0));

            for (int i = 0; i < 5; i++) {
                leader.apply(put("a", "w" + i));
            }
            leader.apply(new Compact(10));
            leader.collect();
            leader.store.writeCheckpoint(directory.resolve("c2"));
            assertTrue(live.store.install(directory.resolve("c2")));
            dispatcher.create(stream, from(11));
            turns();
            assertEquals(6, listener.events(0).size());
            assertEquals(10, listener.of(0).get(listener.of(0).size() - 1).getCompactRevision());
            assertEquals(List.of("11 a", "12 a"), listener.events(1));
        }
    }

    @Test
    void shouldSendRequestedProgressOnlyWhenAllWatchesAreSynced() {
        dispatcher.requestProgress(stream);
        turns();
        assertEquals(List.of(), listener.responses, "no watch, no response");
        dispatcher.create(stream, ALL);
        puts(2);
        dispatcher.requestProgress(stream);
        turns();
        List<WatchResponse> received = listener.of(0);
        assertEquals(-1, received.get(1).getWatchId(), "after the events");
        assertEquals(3, received.get(1).getHeader().getRevision());

        dispatcher.create(stream, from(10));
        dispatcher.requestProgress(stream);
        turns();
        assertEquals(2, listener.of(0).size(), "a watch of the future has not begun");
        puts(7);
        turns();
        dispatcher.requestProgress(stream);
        turns();
        assertEquals(
                10, listener.of(1).get(listener.of(1).size() - 1).getHeader().getRevision());

        listener.capacity = 0;
        puts(1);
        turns();
        int before = listener.responses.size();
        dispatcher.requestProgress(stream);
        turns();
        assertEquals(before, listener.responses.size(), "a watch is unsynced");
    }

    @Test
    void shouldSendPeriodicProgressToIdleWatches() throws Exception {
        dispatcher = new WatchDispatcher(live::view, new ProgressTimer(Duration.ofMillis(1), time), MemoryPlan.DEFAULT);
        dispatcher.open(stream);
        WatchSpec progress = new WatchSpec(0, KeyRange.single(Bytes.utf8("a")), 0, true, true, false, true, false);
        dispatcher.create(stream, progress);
        dispatcher.create(stream, key("a"));
        puts(2);
        Supplier<List<WatchResponse>> received = () -> listener.of(0);
        for (int i = 0; received.get().isEmpty() && i < 1000; i++) {
            time.advance(Duration.ofMillis(2));
            turns();
        }
        assertTrue(received.get().get(0).getHeader().getRevision() <= 3);
        assertTrue(received.get().stream().allMatch(r -> r.getWatchId() == 0 && r.getEventsCount() == 0));
        assertEquals(List.of(), listener.of(1));
    }

    @Test
    void shouldRejectWatchesBeyondTheMemoryPlan() {
        MemoryPlan tiny = new MemoryPlan(MemoryPlan.LIMIT_MIN, 64 << 10);
        dispatcher = new WatchDispatcher(live::view, new ProgressTimer(Duration.ofHours(1), time), tiny);
        dispatcher.open(stream);

        dispatcher.create(stream, key("k".repeat((int) tiny.watchKeyBytes() + 1)));
        assertEquals(0, dispatcher.cursors().active());
        for (int i = 0; i <= tiny.watches(); i++) {
            dispatcher.create(stream, key("k"));
        }
        assertEquals(tiny.watches(), dispatcher.cursors().active());
    }

    @Test
    void shouldAssignIdsLikeEtcd() {
        for (long id : new long[] {7, 7, 0, 0, 2, 0}) {
            dispatcher.create(stream, new WatchSpec(id, KeyRange.all(), 0, true, true, false, false, false));
        }
        dispatcher.cancel(stream, 1);
        dispatcher.cancel(stream, 1);
        dispatcher.create(stream, ALL);
        dispatcher.create(stream, new WatchSpec(1, KeyRange.all(), 0, true, true, false, false, false));
        List<String> ids = new ArrayList<>();
        for (WatchResponse response : listener.responses) {
            ids.add((response.getCreated() ? "" : "canceled ") + response.getWatchId());
        }
        assertEquals(List.of("7", "-1", "0", "1", "2", "3", "canceled 1", "4", "1"), ids);
    }

    @Test
    void shouldAbortOnlyTheStreamWhoseListenerThrows() {
        RecordingWatchListener other = new RecordingWatchListener();
        WatchStream second = new WatchStream(NO_PUMP, 2, null, other);
        dispatcher.open(second);
        dispatcher.create(stream, ALL);
        dispatcher.create(stream, ALL);
        dispatcher.create(second, ALL);
        listener.broken = true;
        puts(2);
        turns();
        assertEquals(1, listener.failures.size());
        assertTrue(stream.isClosed());
        assertEquals(List.of("2 k", "3 k"), other.events(0));
        assertEquals(1, dispatcher.cursors().active());
        dispatcher.stop();
        assertTrue(other.stopped);
        assertFalse(listener.stopped);
    }

    @Test
    void shouldForgetAWatchWhoseConfirmationFails() {
        listener.broken = true;
        dispatcher.create(stream, ALL);
        assertEquals(0, dispatcher.cursors().active());
    }

    @Test
    void shouldNotMergeRevisionsWhosePreviousValuesAreLarge() {
        String large = "v".repeat((int) WatchLimits.COLLECTED_BYTES_GOAL);
        live.apply(put("a", large), put("b", large));
        dispatcher.create(stream, new WatchSpec(0, KeyRange.all(), 0, true, true, true, false, false));
        live.apply(delete("a"), delete("b"));
        turns();
        assertEquals(2, listener.of(0).size());
    }

    @Test
    void shouldDeliverALargeRevisionToManyWatchesInSeveralPasses() {
        int watches = 70;
        for (int i = 0; i < watches; i++) {
            dispatcher.create(stream, new WatchSpec(0, KeyRange.all(), 0, true, true, false, false, false));
        }
        String large = "v".repeat(750_000);
        live.apply(new Txn(
                List.of(), List.of(put("a", large), put("b", large), put("c", large), put("d", "v")), List.of()));
        live.apply(put("e", "v"));
        turns();

        for (int id = 0; id < watches; id++) {
            assertEquals(List.of("2 a", "2 b", "2 c", "2 d", "3 e"), listener.events(id));
        }
        assertTrue(listener.openMax <= 65, listener.openMax + " responses at once");
        assertEquals(0, listener.open);
    }
}
