package io.cairn.server.etcd.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchCreateRequest.FilterType;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.check.EventLog;
import io.cairn.chaos.check.WatchChecker;
import io.cairn.chaos.check.WatchChecker.Recording;
import io.cairn.common.Bytes;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.MemoryPlan;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.View;
import io.cairn.store.command.Command;
import io.cairn.store.command.Operation;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.model.Events;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random watches over a store that is also compacted, garbage-collected and replaced by another peer's snapshot, with
 * listeners that pause and resume. The checker verifies every watch against the actual history.
 */
@Tag("thorough")
class WatchModelTest {
    private static final int STEPS = 1200;
    private static final Events.Limits ALL = new Events.Limits(Integer.MAX_VALUE, Long.MAX_VALUE);

    private record Open(WatchStream stream, RecordingWatchListener listener, List<Recording> created) {}

    @TempDir
    Path directory;

    private final EventLog truth = new EventLog();
    private final List<Open> streams = new ArrayList<>();
    private Random random;
    private LiveStore leader;
    private LiveStore peer;
    private WatchDispatcher dispatcher;
    private long compacted = -1;
    private boolean connected = true;

    @RepeatedTest(3)
    void shouldHoldAllWatchGuaranteesInRandomRuns() throws Exception {
        long seed = Long.getLong("cairn.seed", System.nanoTime());
        System.out.println("WatchModelTest: -Dcairn.seed=" + seed);
        random = new Random(seed);
        leader = new LiveStore(directory.resolve("leader"));
        peer = new LiveStore(directory.resolve("peer"));
        dispatcher = new WatchDispatcher(
                peer::view, new ProgressTimer(Duration.ofNanos(1000), Clock.SYSTEM), MemoryPlan.DEFAULT);
        for (int i = 0; i < 5; i++) {
            RecordingWatchListener listener = new RecordingWatchListener();
            WatchStream stream = new WatchStream(WatchDispatcherTest.NO_PUMP, i, null, listener);
            dispatcher.open(stream);
            streams.add(new Open(stream, listener, new ArrayList<>()));
        }
        for (int step = 0; step < STEPS; step++) {
            step(step);
        }
        if (!connected) {
            reconnect(STEPS);
        }
        streams.forEach(this::release);
        for (int turns = 0; dispatcher.turn(); turns++) {
            assertTrue(turns < 100_000, "seed " + seed + ": it never ends");
        }
        int checked = 0;
        for (Open open : streams) {
            for (int id = 0; id < open.created().size(); id++) {
                check(open, id, "seed " + seed);
                checked++;
            }
        }
        assertTrue(checked > 50, "only " + checked + " watches");
        leader.close();
        peer.close();
    }

    private boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    private void step(int step) throws Exception {
        write();
        Open open = streams.get(random.nextInt(streams.size()));
        if (oneIn(8)) {
            create(open);
        }
        if (oneIn(6)) {
            open.listener().capacity = random.nextInt(4);
        }
        if (oneIn(4)) {
            open.listener().capacity = oneIn(2) ? Integer.MAX_VALUE : 1 + random.nextInt(5);
            dispatcher.resume(open.stream());
        }
        if (oneIn(10)) {
            dispatcher.requestProgress(open.stream());
        }
        if (oneIn(25)) {
            peer.store
                    .tables()
                    .collectGarbage(
                            20,
                            dispatcher.cursors().active() == 0 ? () -> Long.MAX_VALUE : dispatcher.broadcaster()::head);
        }
        for (int turns = random.nextInt(3); turns > 0; turns--) {
            dispatcher.turn();
        }
        if (connected && oneIn(150)) {
            connected = false;
        } else if (!connected && oneIn(20)) {
            reconnect(step);
        }
    }

    private void write() throws InvalidProtocolBufferException {
        List<Command> commands = new ArrayList<>();
        for (int n = random.nextInt(3); n >= 0; n--) {
            commands.add(oneIn(4) ? transaction() : (Command) operation());
        }
        if (oneIn(40)) {
            compacted = Math.max(compacted, leader.revision() - random.nextInt(40));
            commands.add(new Compact(compacted));
        }
        long before = leader.revision();
        leader.apply(commands);
        if (connected) {
            peer.apply(commands);
        }
        try (View view = leader.view()) {
            for (io.cairn.store.model.Event event :
                    ((Events.Page) view.events(before + 1, Long.MAX_VALUE, ALL)).events()) {
                truth.add(Event.parseFrom(RecordingWatchListener.encode(event, null)));
            }
        }
        if (oneIn(30)) {
            leader.store.tables().collectGarbage(50);
        }
    }

    private void reconnect(int step) throws Exception {
        Path files = directory.resolve("snapshot-" + step + "-" + random.nextInt());
        leader.store.writeCheckpoint(files);
        assertTrue(peer.store.install(files) || peer.revision() == leader.revision());
        connected = true;
    }

    private Command transaction() {
        List<Operation> operations = new ArrayList<>();
        for (int key = random.nextInt(4); key < 10; key += 1 + random.nextInt(4)) {
            operations.add(oneIn(3) ? LiveStore.delete("k" + key) : LiveStore.put("k" + key, "t" + random.nextInt(9)));
        }
        return LiveStore.txn(operations.toArray(Operation[]::new));
    }

    private Operation operation() {
        if (oneIn(5)) {
            Bytes start = Bytes.utf8("k" + random.nextInt(10));
            return new DeleteRange(oneIn(3) ? new KeyRange(start, null) : KeyRange.single(start), false);
        }
        return LiveStore.put("k" + random.nextInt(10), "v" + random.nextInt(9));
    }

    private void create(Open open) {
        WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k" + random.nextInt(10)))
                .setPrevKv(oneIn(2))
                .setProgressNotify(oneIn(3));
        if (oneIn(2)) {
            request.setRangeEnd(oneIn(2) ? ByteString.copyFrom(new byte[1]) : ByteString.copyFromUtf8("k9~"));
        }
        if (oneIn(6)) {
            request.addFilters(oneIn(2) ? FilterType.NOPUT : FilterType.NODELETE);
        }
        if (oneIn(2)) {
            request.setStartRevision(Math.max(1, peer.revision() + 10 - random.nextInt(200)));
        }
        long from = request.getStartRevision() == 0 ? peer.revision() + 1 : request.getStartRevision();
        dispatcher.create(open.stream(), spec(request.build()));
        open.created().add(new Recording(request.build(), from, List.of()));
    }

    private static WatchSpec spec(WatchCreateRequest request) {
        Bytes start = Bytes.unsafeWrap(request.getKey().toByteArray());
        return new WatchSpec(
                0,
                KeyRange.of(start, Bytes.unsafeWrap(request.getRangeEnd().toByteArray())),
                request.getStartRevision(),
                !request.getFiltersList().contains(FilterType.NOPUT),
                !request.getFiltersList().contains(FilterType.NODELETE),
                request.getPrevKv(),
                request.getProgressNotify(),
                false);
    }

    private void release(Open open) {
        open.listener().capacity = Integer.MAX_VALUE;
        dispatcher.resume(open.stream());
    }

    private void check(Open open, int id, String where) {
        Recording watch = open.created().get(id);
        List<WatchResponse> received = new ArrayList<>();
        boolean created = false;
        boolean canceled = false;
        for (WatchResponse response : open.listener().responses) {
            boolean own = response.getWatchId() == id;
            if (own && response.getCreated()) {
                created = true;
            } else if (own || response.getWatchId() == -1 && created && !canceled) {
                assertTrue(created, where);
                received.add(response);
                canceled |= own && response.getCanceled();
            }
        }
        Recording recording = new Recording(watch.request(), watch.from(), received);
        assertEquals(
                List.of(),
                new WatchChecker(truth, compacted).check(recording, truth.last()),
                () -> where + ", stream " + streams.indexOf(open) + " watch " + id + " of " + watch.request()
                        + received);
    }
}
