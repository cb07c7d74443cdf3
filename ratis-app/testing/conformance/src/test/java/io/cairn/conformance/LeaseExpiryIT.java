package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.Event;
import io.cairn.api.etcd.HashKVRequest;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseLeasesRequest;
import io.cairn.api.etcd.LeaseTimeToLiveRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.conformance.ServerPair.Exchange;
import io.cairn.testkit.RequiresEtcd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random writes under leases that are never renewed, on a real etcd and on three Cairn peers. The order of expiry
 * depends on timing; the keys deleted with each lease do not.
 */
@RequiresEtcd
class LeaseExpiryIT {
    private static final int WRITES = 120;
    private static final int TTL_MIN_SECONDS = 3;
    private static final int TTL_SPREAD_SECONDS = 4;

    /**
     * The test times a first round of writes, and makes each TTL at least this many times as long. No lease then
     * expires during the second round, even on a slow host.
     */
    private static final int TTL_FACTOR = 4;

    private static final RangeRequest ALL =
            RangeRequest.newBuilder().setKey(Keys.ZERO).setRangeEnd(Keys.ZERO).build();

    @Test
    @Tag("slow") // Covered in the push tier by LeaseTest
    void shouldExpireTheSameKeysAsEtcd(@TempDir Path directory) {
        SeededRandom random = new SeededRandom(SeededRandom.seed("LeaseExpiryIT"));
        try (EtcdMember etcd = new EtcdMember(directory);
                CairnPeers cairn = new CairnPeers(3, directory)) {
            ServerPair pair = new ServerPair(etcd.endpoint());
            RandomRun run = new RandomRun(pair, cairn.endpoints(), random);
            LeaseRequests requests = new LeaseRequests(random);
            List<ComparedServer> servers = Stream.concat(Stream.of(etcd.endpoint()), cairn.endpoints().stream())
                    .toList();
            // No expiring lease exists yet: these writes measure the host's speed.
            LeaseRequests.LONG_LIVED.forEach(id -> run.exchange(grant(id, 100_000 + id)));
            Duration pace = write(run, requests);
            long ttl = TTL_MIN_SECONDS + TTL_FACTOR * (pace.toMillis() / 1000 + 1);
            for (long id : LeaseRequests.EXPIRING) {
                run.exchange(grant(id, ttl + random.below(TTL_SPREAD_SECONDS)));
            }
            write(run, requests);
            ending(pair, cairn.endpoint(1), servers);
            afterwards(pair, run, requests);
            System.out.println("leases that ended: " + pair.exchanges() + " requests up to revision " + pair.revision()
                    + "; differences allowed: " + pair.allowed());
        }
    }

    private static LeaseGrantRequest grant(long id, long ttl) {
        return LeaseGrantRequest.newBuilder().setID(id).setTTL(ttl).build();
    }

    private static Duration write(RandomRun run, LeaseRequests requests) {
        long from = System.nanoTime();
        for (int i = 0; i < WRITES; i++) {
            run.exchange(requests.next());
        }
        run.finish();
        return Duration.ofNanos(System.nanoTime() - from);
    }

    /** Waits for all expiries, then compares the events that each server sent its watchers. */
    private static void ending(ServerPair pair, ComparedServer peer, List<ComparedServer> servers) {
        Exchange before = same(pair.exchange(ALL, peer));
        long last = pair.revision();
        Map<Long, List<Event>> expected =
                expected(((RangeResponse) before.etcd().message()).getKvsList());
        int count = expected.values().stream().mapToInt(List::size).sum();
        for (ComparedServer server : servers) {
            try (LeaseExpiryObserver ends = new LeaseExpiryObserver(server, last)) {
                ends.await(Set.copyOf(LeaseRequests.LONG_LIVED));
                assertEquals(expected, ends.byLease(count), () -> "sent by " + server.name());
            }
        }
        Exchange after = same(pair.exchange(ALL, peer));
        assertEquals(last + expected.size(), pair.revision(), () -> "one revision for each lease: " + after);
        same(pair.exchange(ALL.toBuilder().setRevision(last).build(), peer));
        for (long id : LeaseRequests.EXPIRING) {
            same(pair.exchange(
                    LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build(), peer));
        }
        System.out.println(count + " keys of " + expected.size() + " leases ended, from revision " + (last + 1) + " to "
                + pair.revision());
    }

    private static Exchange same(Exchange exchange) {
        if (!exchange.same()) {
            throw new AssertionError(exchange.toString());
        }
        return exchange;
    }

    /** The expected deletions for each expiring lease. */
    private static Map<Long, List<Event>> expected(List<KeyValue> kvs) {
        Map<Long, List<Event>> expected = new TreeMap<>();
        for (KeyValue kv : kvs) {
            if (LeaseRequests.EXPIRING.contains(kv.getLease())) {
                expected.computeIfAbsent(kv.getLease(), l -> new ArrayList<>())
                        .add(Event.newBuilder()
                                .setType(Event.EventType.DELETE)
                                .setKv(KeyValue.newBuilder().setKey(kv.getKey()))
                                .setPrevKv(kv)
                                .build());
            }
        }
        return expected;
    }

    /** Formerly leased keys can be written again, and the hashes match after a compaction. */
    private static void afterwards(ServerPair pair, RandomRun run, LeaseRequests requests) {
        run.exchange(LeaseLeasesRequest.getDefaultInstance());
        requests.afterwards().forEach(run::exchange);
        run.exchange(CompactionRequest.newBuilder()
                .setRevision(pair.revision())
                .setPhysical(true)
                .build());
        run.exchange(requests.afterwards().get(1));
        run.exchange(HashKVRequest.getDefaultInstance());
        run.finish();
    }
}
