package io.cairn.chaos.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry;
import io.cairn.chaos.history.HistoryEntry.FirstState;
import io.cairn.chaos.history.HistoryEntry.Restored;
import io.cairn.chaos.history.HistoryEntry.WatchClosed;
import io.cairn.chaos.history.HistoryEntry.WatchOpened;
import io.cairn.chaos.history.HistoryEntry.WatchReceived;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each test continues a cluster that wrote a at revision 2, b at 3, and a again at 4. */
class RestoreChecksTest {
    private static final long FIRST = 1_000;
    private static final long SECOND = 2_000;
    private static final KeyValue A = kv("a", 2, 2, 1);
    private static final KeyValue B = kv("b", 3, 3, 1);
    private static final KeyValue A_AGAIN = kv("a", 2, 4, 2);
    private static final long IN_FIRST_TIMELINE = 0;

    private final List<HistoryEntry> entries = new ArrayList<>();
    private long now;
    private long witness;

    @BeforeEach
    void oldCluster() {
        witness = watch(2, 1);
        List.of(A, B, A_AGAIN).forEach(this::put);
    }

    @Test
    void shouldPassRestoresFromAnyTimeline() {
        restore(3, FIRST, A, B);
        tell(watch(5, FIRST), response(FIRST).setCanceled(true).setCompactRevision(FIRST));
        get("b", 0, FIRST, B);
        KeyValue changed = kv("b", 3, FIRST + 1, 2);
        put(changed);
        restore(now, FIRST + 1, FIRST + 1, SECOND, A, changed);
        restore(2, SECOND + FIRST, A);

        assertEquals(List.of(), violations());
    }

    @Test
    void shouldPassAnyStateWithinTheBoundsOfTheCopy() {
        restore(IN_FIRST_TIMELINE, 2, 4, FIRST, A, B);

        assertBroken();
    }

    @Test
    void shouldFindALostKey() {
        restore(3, FIRST, A);

        assertBroken("restore");
    }

    @Test
    void shouldFindAWriteFromAfterTheBackup() {
        restore(3, FIRST, A_AGAIN, B);

        assertBroken("restore");
    }

    @Test
    void shouldFindAStateThatTheOldClusterNeverHad() {
        restore(IN_FIRST_TIMELINE, 2, 4, FIRST, A_AGAIN);

        assertBroken("restore");
    }

    @Test
    void shouldFindAPeerThatBeganWithOtherKeys() {
        restore(IN_FIRST_TIMELINE, 2, 3, FIRST, A, B);
        entries.add(new FirstState("n2", FIRST, keys(FIRST, A), ++now));

        assertBroken("agreement");
    }

    @Test
    void shouldFindAPeerThatBeganAtAnotherRevision() {
        restore(3, FIRST, A, B);
        entries.add(new FirstState("n2", FIRST + 1, keys(FIRST + 1, A, B), ++now));

        assertBroken("agreement");
    }

    @Test
    void shouldFindARevisionThatTwoRestoresIssued() {
        restore(3, FIRST, A, B);
        put(kv("c", FIRST + 1, FIRST + 1, 1));
        restore(3, FIRST, A, B);
        put(kv("d", FIRST + 1, FIRST + 1, 1));

        assertBroken("revisions", "relist");
        assertTrue(violations().toString().contains("issued by two clusters"));
    }

    @Test
    void shouldFindRevisionsThatWentBackWithoutRepeating() {
        restore(3, SECOND, A, B);
        restore(2, FIRST, A);

        assertBroken("revisions", "relist");
        assertTrue(violations().toString().contains("went back from " + SECOND + " to " + FIRST));
    }

    @Test
    void shouldCountARevisionThatNoWatchDelivered() {
        acknowledge(
                request(A),
                PutResponse.newBuilder().setHeader(SimRequests.header(FIRST)).build());
        restore(3, FIRST, A, B);

        assertTrue(broken().contains("revisions"));
    }

    @Test
    void shouldFindAResumedWatchThatReceivesEvents() {
        restore(3, FIRST, A, B);
        long resumed = watch(5, FIRST);
        KeyValue c = kv("c", FIRST + 1, FIRST + 1, 1);
        put(c);
        tell(resumed, response(FIRST + 1).addEvents(Event.newBuilder().setKv(c)));

        assertBroken("relist");
    }

    @Test
    void shouldFindAResumedWatchThatReceivesProgress() {
        restore(3, FIRST, A, B);
        tell(watch(5, FIRST), response(FIRST));

        assertBroken("relist");
    }

    @Test
    void shouldFindAResumedWatchThatStaysSilent() {
        restore(3, FIRST, A, B);
        long resumed = watch(5, FIRST);
        assertBroken("relist");

        entries.add(new WatchClosed(resumed, "left", false, ++now));
        assertBroken();
    }

    @Test
    void shouldFindAReadAtARevisionOfTheOldCluster() {
        restore(3, FIRST, A, B);
        get("b", 3, FIRST, B);

        assertBroken("relist");
    }

    @Test
    void shouldCheckEachTimelineSeparately() {
        get("a", 0, 4, A);
        restore(3, FIRST, A, B);
        assertBroken("reads", "register");

        entries.removeIf(entry -> entry instanceof Invocation op && op.request() instanceof RangeRequest);
        get("a", 0, FIRST, A_AGAIN);
        assertBroken("reads", "register");
    }

    @Test
    void shouldPassWheneverAClusterIsDestroyed() {
        for (long seed = 0; seed < 300; seed++) {
            List<HistoryEntry> legal = Simulation.legal(seed).entries();
            List<Invocation> operations = History.of(legal).operations();
            now = operations.get(new Random(seed).nextInt(operations.size())).returned();
            entries.clear();
            legal.forEach(this::addIfBeforeNow);
            entries.add(new Restored("nothing", IN_FIRST_TIMELINE, 0, 0, ++now));

            assertEquals(List.of(), violations(), "seed " + seed);
        }
    }

    /** Requests in flight get no response, and all streams end. */
    private void addIfBeforeNow(HistoryEntry entry) {
        if (entry instanceof Invocation op && op.called() <= now) {
            Completion lost = new Completion.Unknown("UNAVAILABLE", "");
            entries.add(op.returned() <= now ? op : MutatedHistory.timed(op, lost, op.called(), now));
        } else if (entry instanceof WatchOpened opened && opened.at() <= now) {
            entries.addAll(List.of(opened, new WatchClosed(opened.stream(), "UNAVAILABLE", false, now)));
        } else if (entry instanceof WatchReceived received && received.at() <= now
                || entry instanceof HistoryEntry.Began) {
            entries.add(entry);
        }
    }

    private void assertBroken(String... promises) {
        assertEquals(Set.of(promises), broken(), () -> violations().toString());
    }

    private Set<String> broken() {
        return violations().stream().map(Violation::guarantee).collect(Collectors.toSet());
    }

    private List<Violation> violations() {
        return Checks.check(History.of(entries), LegalHistoriesTest.BOUNDS);
    }

    private void restore(long saved, long first, KeyValue... state) {
        restore(IN_FIRST_TIMELINE, saved, saved, first, state);
    }

    private void restore(long taken, long revisionMin, long revisionMax, long first, KeyValue... state) {
        entries.add(new WatchClosed(witness, "UNAVAILABLE", false, ++now));
        entries.add(new Restored("a backup", taken, revisionMin, revisionMax, ++now));
        entries.add(new FirstState("n1", first, keys(first, state), ++now));
        witness = watch(first + 1, first);
    }

    private void put(KeyValue kv) {
        long revision = kv.getModRevision();
        acknowledge(
                request(kv),
                PutResponse.newBuilder().setHeader(SimRequests.header(revision)).build());
        tell(witness, response(revision).addEvents(Event.newBuilder().setKv(kv)));
    }

    private static PutRequest request(KeyValue kv) {
        return PutRequest.newBuilder()
                .setKey(kv.getKey())
                .setValue(kv.getValue())
                .build();
    }

    private void get(String key, long requested, long current, KeyValue found) {
        acknowledge(
                RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .setRevision(requested)
                        .build(),
                keys(current, found));
    }

    private void acknowledge(Message request, Message response) {
        entries.add(new Invocation(now, 0, now, "n1", request, ++now, ++now, new Completion.Acknowledged(response)));
    }

    /** Opens a watch of all keys and returns its stream. */
    private long watch(long start, long current) {
        long stream = ++now;
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(ModelRange.EVERYTHING.from())
                .setRangeEnd(ModelRange.EVERYTHING.end())
                .setStartRevision(start)
                .build();
        entries.add(new WatchOpened(stream, 0, 0, "n1", request, now));
        tell(stream, response(current).setCreated(true));
        return stream;
    }

    private void tell(long stream, WatchResponse.Builder response) {
        entries.add(new WatchReceived(stream, response.build(), ++now));
    }

    private static WatchResponse.Builder response(long revision) {
        return WatchResponse.newBuilder().setHeader(SimRequests.header(revision));
    }

    private static RangeResponse keys(long revision, KeyValue... kvs) {
        return RangeResponse.newBuilder()
                .setHeader(SimRequests.header(revision))
                .addAllKvs(List.of(kvs))
                .setCount(kvs.length)
                .build();
    }

    private static KeyValue kv(String key, long created, long modified, long version) {
        return KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(key + modified))
                .setCreateRevision(created)
                .setModRevision(modified)
                .setVersion(version)
                .build();
    }
}
