package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Sends the same watch requests to a real etcd and to Cairn, at times when no write is in flight. A second stream to
 * each server watches all keys from the start. Its events determine what every other watch must deliver.
 */
final class WatchPair implements AutoCloseable {
    /**
     * A watch on both servers, with the same id on each.
     *
     * @param from the first revision it delivers
     * @param etcdOffset index where its responses start on the stream; an earlier watch may have had the same id
     */
    private record Watched(WatchCreateRequest request, long from, int etcdOffset, int cairnOffset) {
        boolean wants(Event event) {
            ByteString key = event.getKv().getKey();
            ByteString first = request.getKey().isEmpty() ? Keys.ZERO : request.getKey();
            boolean inRange = request.getRangeEnd().isEmpty()
                    ? key.equals(first)
                    : compare(first, key) <= 0
                            && (request.getRangeEnd().equals(Keys.ZERO) || compare(key, request.getRangeEnd()) < 0);
            boolean passes = !request.getFiltersList()
                    .contains(
                            event.getType() == Event.EventType.PUT
                                    ? WatchCreateRequest.FilterType.NOPUT
                                    : WatchCreateRequest.FilterType.NODELETE);
            return inRange && passes && event.getKv().getModRevision() >= from;
        }

        private static int compare(ByteString a, ByteString b) {
            return ByteString.unsignedLexicographicalComparator().compare(a, b);
        }
    }

    private static final long ALL = 7;

    /**
     * The maximum number of watches per run on which etcd 3.4.23 may drop an event. With more, the comparison would
     * prove little.
     */
    private static final int LOST_BY_ETCD_MAX = 5;

    private final ObservedWatch etcd;
    private final ObservedWatch cairn;
    private final ObservedWatch allOfEtcd;
    private final ObservedWatch allOfCairn;
    private final TreeMap<Long, Watched> watches = new TreeMap<>();
    private final Set<Watched> lostByEtcd = new HashSet<>();
    private int deliveries;

    WatchPair(ComparedServer etcd, ComparedServer cairn) {
        this.etcd = new ObservedWatch(etcd);
        this.cairn = new ObservedWatch(cairn);
        this.allOfEtcd = all(etcd);
        this.allOfCairn = all(cairn);
    }

    private static ObservedWatch all(ComparedServer endpoint) {
        ObservedWatch stream = new ObservedWatch(endpoint);
        stream.create(WatchCreateRequest.newBuilder()
                .setKey(Keys.ZERO)
                .setRangeEnd(Keys.ZERO)
                .setStartRevision(1)
                .setPrevKv(true)
                .setWatchId(ALL)
                .build());
        stream.await(0, "created", WatchResponse::getCreated);
        return stream;
    }

    /** Ids of the active watches. */
    List<Long> ids() {
        return List.copyOf(watches.keySet());
    }

    /** The number of events compared. */
    int deliveries() {
        return deliveries;
    }

    /** Creates the watch on both servers and compares the responses. */
    void create(WatchCreateRequest request, long compacted) {
        int fromEtcd = etcd.responses().size();
        int fromCairn = cairn.responses().size();
        etcd.create(request);
        cairn.create(request);
        WatchResponse a = etcd.await(fromEtcd, "created, for " + request, WatchResponse::getCreated);
        WatchResponse b = cairn.await(fromCairn, "created, for " + request, WatchResponse::getCreated);
        assertEquals(Normalizer.of(a), Normalizer.of(b), request::toString);
        if (a.getCanceled()) {
            return;
        }
        long id = a.getWatchId();
        if (request.getStartRevision() > 0 && request.getStartRevision() < compacted) {
            a = etcd.await(fromEtcd, "compacted, for " + request, r -> r.getWatchId() == id && r.getCanceled());
            b = cairn.await(fromCairn, "compacted, for " + request, r -> r.getWatchId() == id && r.getCanceled());
            assertEquals(Normalizer.of(a), Normalizer.of(b), request::toString);
            // The id of a compacted watch stays in use until the client cancels the watch.
            watches.put(id, new Watched(request, Long.MAX_VALUE, fromEtcd, fromCairn));
            return;
        }
        long from = request.getStartRevision() > 0
                ? request.getStartRevision()
                : a.getHeader().getRevision() + 1;
        watches.put(id, new Watched(request, from, fromEtcd, fromCairn));
    }

    /** Cancels a watch, which need not exist, on both servers and compares the responses. */
    void cancel(long id) {
        int fromEtcd = etcd.responses().size();
        int fromCairn = cairn.responses().size();
        etcd.cancel(id);
        cairn.cancel(id);
        Watched watched = watches.remove(id);
        if (watched != null && watched.from() < Long.MAX_VALUE) {
            WatchResponse a = etcd.await(fromEtcd, "cancelled " + id, r -> r.getWatchId() == id && r.getCanceled());
            WatchResponse b = cairn.await(fromCairn, "cancelled " + id, r -> r.getWatchId() == id && r.getCanceled());
            assertEquals(Normalizer.of(a), Normalizer.of(b), "cancel " + id);
        }
    }

    /**
     * Waits until both servers have delivered all events up to the revision, and compares the events. The revision must
     * have at least one event.
     */
    void compare(long revision) {
        List<Event> history = upTo(allOfEtcd, revision);
        assertEquals(history, upTo(allOfCairn, revision), "all events");
        watches.forEach((id, watched) -> {
            List<Event> expected = new ArrayList<>();
            for (Event event : history) {
                if (watched.wants(event)) {
                    expected.add(
                            watched.request().getPrevKv()
                                    ? event
                                    : event.toBuilder().clearPrevKv().build());
                }
            }
            compareEtcd(id, watched, expected);
            assertEquals(
                    expected,
                    cairn.awaitEvents(watched.cairnOffset(), id, expected.size()),
                    () -> "of Cairn: " + watched.request());
            deliveries += expected.size();
        });
    }

    /**
     * Tolerates a few watches with missing events. etcd 3.4.23 sometimes omits an event from a watch that starts at a
     * past revision, although it delivers that event to other watches.
     */
    private void compareEtcd(long id, Watched watched, List<Event> expected) {
        if (lostByEtcd.contains(watched)) {
            return;
        }
        List<Event> received = etcd.eventsInTime(watched.etcdOffset(), id, expected.size());
        if (received.size() < expected.size() && expected.containsAll(received)) {
            lostByEtcd.add(watched);
            System.out.println(
                    "etcd delivered " + received.size() + " of " + expected.size() + " events to " + watched.request());
            assertTrue(lostByEtcd.size() <= LOST_BY_ETCD_MAX, "etcd lost events of " + lostByEtcd);
            return;
        }
        assertEquals(expected, received, () -> "of etcd: " + watched.request());
    }

    private static List<Event> upTo(ObservedWatch all, long revision) {
        all.await(
                0,
                "revision " + revision,
                r -> r.getEventsList().stream().anyMatch(e -> e.getKv().getModRevision() >= revision));
        return all.events(ALL);
    }

    /** Everything that Cairn sent on these streams. */
    List<List<WatchResponse>> sentByCairn() {
        return List.of(cairn.responses(), allOfCairn.responses());
    }

    @Override
    public void close() {
        List.of(etcd, cairn, allOfEtcd, allOfCairn).forEach(ObservedWatch::close);
    }
}
