package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.LeaseLeasesRequest;
import io.cairn.api.etcd.LeaseLeasesResponse;
import io.cairn.api.etcd.LeaseStatus;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.testkit.Await;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Observes lease expiry on one server while there are no writes. */
final class LeaseExpiryObserver implements AutoCloseable {

    private final ComparedServer server;
    private final long last;
    private final ObservedWatch stream;

    /** @param last revision of the last write; all later revisions are lease expiries */
    LeaseExpiryObserver(ComparedServer server, long last) {
        this.server = server;
        this.last = last;
        this.stream = new ObservedWatch(server);
        stream.create(WatchCreateRequest.newBuilder()
                .setKey(Keys.ZERO)
                .setRangeEnd(Keys.ZERO)
                .setStartRevision(last + 1)
                .setPrevKv(true)
                .build());
    }

    /** Waits until only the given leases remain. */
    void await(Set<Long> remaining) {
        Await.value(server.name() + " has only the leases " + remaining, this::leases, remaining::equals);
    }

    private Set<Long> leases() {
        RpcResult result = server.call(LeaseLeasesRequest.getDefaultInstance());
        if (!(result.message() instanceof LeaseLeasesResponse response)) {
            throw new AssertionError(server.name() + ": " + result);
        }
        return response.getLeasesList().stream().map(LeaseStatus::getID).collect(Collectors.toSet());
    }

    /** Each lease's delete events, in order and without the revision. Each lease must expire in its own revision. */
    Map<Long, List<Event>> byLease(int count) {
        Map<Long, List<Event>> byRevision = new TreeMap<>();
        for (Event event : stream.awaitEvents(0, count)) {
            byRevision
                    .computeIfAbsent(event.getKv().getModRevision(), r -> new ArrayList<>())
                    .add(withoutRevision(event));
        }
        WatchRules.check(stream.responses());
        assertEquals(
                LongStream.rangeClosed(last + 1, last + byRevision.size())
                        .boxed()
                        .toList(),
                List.copyOf(byRevision.keySet()));
        Map<Long, List<Event>> byLease = new TreeMap<>();
        for (List<Event> deleted : byRevision.values()) {
            long lease = deleted.get(0).getPrevKv().getLease();
            assertNull(byLease.put(lease, deleted), () -> "in two revisions: lease " + lease);
        }
        return byLease;
    }

    private static Event withoutRevision(Event event) {
        Event.Builder builder = event.toBuilder();
        builder.getKvBuilder().clearModRevision();
        return builder.build();
    }

    @Override
    public void close() {
        stream.close();
    }
}
