package io.cairn.chaos.check;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.CompactionResponse;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchResponse;
import io.cairn.chaos.check.OrderChecks.StartCheck;
import io.cairn.chaos.history.History;
import io.cairn.chaos.history.HistoryEntry;
import io.cairn.chaos.history.HistoryEntry.Began;
import io.cairn.chaos.history.HistoryEntry.InjectedFault;
import io.cairn.chaos.history.HistoryEntry.PeerStarted;
import io.cairn.chaos.history.HistoryEntry.WatchOpened;
import io.cairn.chaos.history.HistoryEntry.WatchReceived;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * In every history, clients of n1 write revisions 2 to 40 at one per second. n2 restarts at second 20 and must know
 * revision 20, which was written just before.
 */
class StartCheckTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final int LAST = 40;
    private static final double RESTART = 20.5;
    private static final long ACKNOWLEDGED = 20;
    private static final long STREAM = 7;
    private static final RangeRequest LOCAL =
            RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();

    private final List<HistoryEntry> entries = new ArrayList<>(List.of(new Began(1, 0)));

    private static long at(double second) {
        return Duration.ofMillis((long) (second * 1_000)).toNanos();
    }

    private void invoke(String peer, Message request, double second, Completion outcome) {
        int id = entries.size();
        entries.add(new Invocation(id, id, id, peer, request, at(second), at(second + 0.1), outcome));
    }

    private static Completion read(long revision) {
        return new Completion.Acknowledged(RangeResponse.newBuilder()
                .setHeader(SimRequests.header(revision))
                .build());
    }

    private void writes(int from, int to) {
        for (int revision = from; revision <= to; revision++) {
            PutResponse done = PutResponse.newBuilder()
                    .setHeader(SimRequests.header(revision))
                    .build();
            invoke("n1", PutRequest.newBuilder().setKey(KEY).build(), revision, new Completion.Acknowledged(done));
        }
    }

    private void restart(boolean alone) {
        entries.add(new PeerStarted("n2", 2, alone, at(RESTART)));
    }

    private void watch(long start, double second, WatchResponse.Builder... received) {
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(KEY)
                .setStartRevision(start)
                .build();
        entries.add(new WatchOpened(STREAM, 0, 1, "n2", request, at(second)));
        for (WatchResponse.Builder response : received) {
            entries.add(new WatchReceived(STREAM, response.build(), at(second)));
        }
    }

    private static WatchResponse.Builder created(long revision) {
        return WatchResponse.newBuilder().setCreated(true).setHeader(SimRequests.header(revision));
    }

    private static WatchResponse.Builder event(long revision) {
        KeyValue kv = KeyValue.newBuilder().setKey(KEY).setModRevision(revision).build();
        return WatchResponse.newBuilder()
                .setHeader(SimRequests.header(LAST))
                .addEvents(Event.newBuilder().setKv(kv));
    }

    private void assertInnocent() {
        assertEquals(List.of(), new StartCheck().check(Evidence.of(History.of(entries))));
    }

    private void assertGuilty(String what) {
        List<Violation> found = new StartCheck().check(Evidence.of(History.of(entries)));
        assertEquals(1, found.size(), found::toString);
        assertTrue(found.get(0).what().contains(what), found::toString);
    }

    @Test
    void shouldFindAReadOlderThanWhatWasAcknowledgedBeforeTheStart() {
        writes(2, LAST);
        restart(false);
        invoke("n2", LOCAL, 25, read(ACKNOWLEDGED - 1));
        assertGuilty("responded at revision 19, but before this process was started clients had seen revision 20");
    }

    @Test
    void shouldFindAnEmptyPeerThatReportsAKeyAsMissing() {
        writes(2, LAST);
        entries.add(new PeerStarted("n4", 1, false, at(RESTART)));
        invoke("n4", LOCAL, 25, read(1));
        assertGuilty("responded at revision 1,");
    }

    @Test
    void shouldLetAPeerBeBehindWhatWasAcknowledgedSince() {
        writes(2, LAST);
        restart(false);
        invoke("n2", LOCAL, 35, read(ACKNOWLEDGED));
        assertInnocent();
    }

    @Test
    void shouldLetTheProcessBeforeBeBehind() {
        writes(2, LAST);
        invoke("n2", LOCAL, RESTART - 0.2, read(5));
        restart(false);
        assertInnocent();
    }

    @Test
    void shouldExpectNothingOfAPeerThatRanBeforeTheRun() {
        writes(2, LAST);
        invoke("n3", LOCAL, 25, read(5));
        assertInnocent();
    }

    @Test
    void shouldExpectWhatTheRunBeganWith() {
        entries.set(0, new Began(ACKNOWLEDGED, 0));
        restart(false);
        invoke("n2", LOCAL, 25, read(ACKNOWLEDGED - 1));
        assertGuilty("responded at revision 19,");
    }

    @Test
    void shouldFindAKnownRevisionRejectedAsFuture() {
        writes(2, LAST);
        restart(false);
        Completion refused = new Completion.Refused("OUT_OF_RANGE", "etcdserver: mvcc: " + CompactionCheck.FUTURE);
        invoke("n2", LOCAL.toBuilder().setRevision(ACKNOWLEDGED + 1).build(), 25, refused);
        assertInnocent();
        invoke("n2", LOCAL.toBuilder().setRevision(ACKNOWLEDGED).build(), 25, refused);
        assertGuilty("revision 20 was rejected as a future revision");
    }

    @Test
    void shouldFindAReadOfWhatWasCompactedBeforeTheStart() {
        writes(2, LAST);
        compact(10);
        restart(false);
        invoke("n2", LOCAL.toBuilder().setRevision(10).build(), 25, read(LAST));
        assertInnocent();
        invoke("n2", LOCAL.toBuilder().setRevision(9).build(), 25, read(LAST));
        assertGuilty("read revision 9");
    }

    private void compact(long revision) {
        invoke(
                "n1",
                CompactionRequest.newBuilder().setRevision(revision).build(),
                15,
                new Completion.Acknowledged(CompactionResponse.newBuilder()
                        .setHeader(SimRequests.header(15))
                        .build()));
    }

    @Test
    void shouldFindAWatchFromNowThatReceivesOldEvents() {
        writes(2, LAST);
        restart(false);
        watch(0, 25, created(4), event(5), event(LAST));
        assertGuilty("a watch from the current revision began at revision 5");
    }

    @Test
    void shouldFindAnOldEventAlsoWhenTheWatchWasMadeAtTheRightRevision() {
        writes(2, LAST);
        restart(false);
        watch(0, 25, created(25), event(ACKNOWLEDGED));
        assertGuilty("a watch from the current revision began at revision 20");
    }

    @Test
    void shouldLetAWatchFromNowBeginBehindTheStart() {
        writes(2, LAST);
        restart(false);
        watch(0, 25, created(ACKNOWLEDGED), event(ACKNOWLEDGED + 1));
        assertInnocent();
    }

    @Test
    void shouldAllowAWatchFromAPastRevision() {
        writes(2, LAST);
        compact(10);
        restart(false);
        watch(10, 25, created(LAST), event(10));
        assertInnocent();
    }

    @Test
    void shouldFindAWatchThatReceivesEventsCompactedBeforeTheStart() {
        writes(2, LAST);
        compact(10);
        restart(false);
        watch(9, 25, created(LAST), event(9));
        assertGuilty("a watch received revision 9");
    }

    @Test
    void shouldLetAPeerThatFindsNoMajorityServeWhatItHas() {
        writes(2, 20);
        restart(true);
        invoke("n2", LOCAL, 28, read(3));
        // The other peers recover only just before the read.
        writes(27, LAST);
        assertInnocent();
    }

    @Test
    void shouldNotExemptAPeerWhoseMajorityWasThere() {
        writes(2, LAST);
        restart(true);
        invoke("n2", LOCAL, 28, read(3));
        entries.add(new InjectedFault("isolate", "", "", true, at(15), at(20)));
        entries.add(new InjectedFault("clock", "", "", false, at(21), at(30)));
        entries.add(new InjectedFault("isolate", "", "", true, at(30), at(35)));
        assertGuilty("responded at revision 3,");
    }

    @Test
    void shouldExemptAPeerThatWasCutOffFromItsMajority() {
        writes(2, LAST);
        restart(true);
        invoke("n2", LOCAL, 28, read(3));
        entries.add(new InjectedFault("isolate", "", "", true, at(21), at(30)));
        assertInnocent();
    }
}
