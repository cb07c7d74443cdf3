package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.LeaseLeasesRequest;
import io.cairn.api.etcd.LeaseLeasesResponse;
import io.cairn.api.etcd.LeaseStatus;
import io.cairn.api.etcd.WatchCreateRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/** Observes lease expiry on one server while there are no writes. */
final class LeaseEnds implements AutoCloseable {
    /** Far longer than any granted TTL. */
    private static final Duration END_TIMEOUT = Duration.ofSeconds(120);

    private static final long POLL_INTERVAL_MILLIS = 100;

    private final ComparedServer server;
    private final long last;
    private final ObservedWatch stream;

    /** @param last revision of the last write; all later revisions are lease expiries */
    LeaseEnds(ComparedServer server, long last) {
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
    void await(Set<Long> staying) {
        long deadline = System.nanoTime() + END_TIMEOUT.toNanos();
        Set<Long> leases = leases();
        while (!leases.equals(staying)) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError(server.name() + " still has leases " + leases);
            }
            pause();
            leases = leases();
        }
    }

    private Set<Long> leases() {
        Answer answer = server.answer(LeaseLeasesRequest.getDefaultInstance());
        if (!(answer.message() instanceof LeaseLeasesResponse response)) {
            throw new AssertionError(server.name() + ": " + answer);
        }
        return response.getLeasesList().stream().map(LeaseStatus::getID).collect(Collectors.toSet());
    }

    private static void pause() {
        try {
            TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError(e);
        }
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
