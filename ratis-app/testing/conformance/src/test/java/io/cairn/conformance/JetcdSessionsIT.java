package io.cairn.conformance;

import static io.cairn.testkit.Await.result;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Await;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Election;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Lease;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.common.exception.CompactedException;
import io.etcd.jetcd.election.CampaignResponse;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.lock.LockResponse;
import io.etcd.jetcd.options.LeaseOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.grpc.stub.StreamObserver;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** jetcd's stream-based features against three Cairn peers: watches, leases, locks and elections. */
@Tag("slow")
class JetcdSessionsIT {

    /** The TTL is longer than any stall of a loaded host, so that the lease survives between two keep-alives. */
    private static final long LEASE_SECONDS = 9;

    /** Keep-alives are a third of the TTL apart, so this many outlast the original lease. */
    private static final int BEATS = 5;

    @TempDir
    static Path directory;

    private static CairnPeers cairn;
    private static Client client;

    @BeforeAll
    static void start() {
        cairn = new CairnPeers(3, directory);
        client = Client.builder()
                .endpoints(cairn.endpoints().stream()
                        .map(e -> "http://" + e.address())
                        .toArray(String[]::new))
                .build();
    }

    @AfterAll
    static void stop() {
        client.close();
        cairn.close();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    private static <T> T next(BlockingQueue<T> queue, String what) throws InterruptedException {
        T next = queue.poll(Await.LONG.toSeconds(), TimeUnit.SECONDS);
        assertNotNull(next, () -> "not received: " + what + "\n" + cairn.tail());
        return next;
    }

    /** Retries a put while a peer is down. The value identifies the put. */
    private static void putWithRetries(ByteSequence key, String value) {
        Await.until("a peer accepts the put of " + value, () -> {
            try {
                client.getKVClient().put(key, bytes(value)).get(10, TimeUnit.SECONDS);
                return true;
            } catch (ExecutionException | TimeoutException unreachable) {
                return false;
            }
        });
    }

    @Test
    void shouldWatch() throws Exception {
        KV kv = client.getKVClient();
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        long first = result(kv.put(bytes("watch/a"), bytes("1"))).getHeader().getRevision();
        WatchOption option = WatchOption.builder()
                .isPrefix(true)
                .withRevision(first)
                .withPrevKV(true)
                .build();
        try (Watch.Watcher watcher = client.getWatchClient()
                .watch(bytes("watch/"), option, response -> events.addAll(response.getEvents()))) {
            assertFalse(watcher.isClosed());
            assertEquals(bytes("1"), next(events, "of the past").getKeyValue().getValue());
            result(kv.put(bytes("watch/a"), bytes("2")));
            assertEquals(bytes("1"), next(events, "live").getPrevKV().getValue());
            result(kv.delete(bytes("watch/a")));
            WatchEvent deleted = next(events, "deletion");
            assertEquals(WatchEvent.EventType.DELETE, deleted.getEventType());
            assertEquals(bytes("2"), deleted.getPrevKV().getValue());
        }
    }

    @Test
    void shouldFailAWatchAtACompactedRevision() throws Exception {
        KV kv = client.getKVClient();
        long first = result(kv.put(bytes("compacted"), bytes("1"))).getHeader().getRevision();
        long second = result(kv.put(bytes("compacted"), bytes("2"))).getHeader().getRevision();
        result(kv.compact(second));
        // Ensures that every peer has applied the compaction.
        cairn.endpoints().forEach(e -> e.awaitReady(cairn::tail));
        BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();
        WatchOption option = WatchOption.builder().withRevision(first).build();
        try (Watch.Watcher watcher =
                client.getWatchClient().watch(bytes("compacted"), option, response -> {}, errors::add)) {
            assertNotNull(watcher);
            Throwable error = next(errors, "that it was compacted");
            assertTrue(error instanceof CompactedException, error::toString);
            assertEquals(second, ((CompactedException) error).getCompactedRevision());
        }
    }

    /** Kills each peer once, including the one serving the watch. No event may be lost or duplicated. */
    @Test
    void shouldResumeAWatchThroughTheLossOfEachPeer() throws Exception {
        ByteSequence key = bytes("resume");
        // jetcd creates a watch in the background, so one "from now" could miss the first put.
        long next = result(client.getKVClient().get(key)).getHeader().getRevision() + 1;
        BlockingQueue<String> values = new LinkedBlockingQueue<>();
        try (Watch.Watcher watcher = client.getWatchClient()
                .watch(
                        key,
                        WatchOption.builder().withRevision(next).build(),
                        (WatchResponse response) -> response.getEvents()
                                .forEach(e ->
                                        values.add(e.getKeyValue().getValue().toString())))) {
            assertFalse(watcher.isClosed());
            putWithRetries(key, "before");
            String last = "before";
            assertEquals(last, next(values, "before any loss"));
            for (int peer = 1; peer <= 3; peer++) {
                cairn.kill(peer);
                putWithRetries(key, "without n" + peer);
                // A retried put may have been applied twice.
                do {
                    last = next(values, "without n" + peer);
                } while (!last.equals("without n" + peer));
                cairn.restart(peer);
                cairn.endpoint(peer).awaitReady(cairn::tail);
            }
            putWithRetries(key, "after");
            do {
                last = next(values, "after all");
            } while (last.equals("without n3"));
            assertEquals("after", last);
        }
    }

    @Test
    void shouldKeepALeaseAliveAndLetItExpire() throws Exception {
        Lease leases = client.getLeaseClient();
        long id = result(leases.grant(LEASE_SECONDS)).getID();
        long written = result(client.getKVClient()
                        .put(
                                bytes("leased"),
                                bytes("1"),
                                PutOption.builder().withLeaseId(id).build()))
                .getHeader()
                .getRevision();
        BlockingQueue<LeaseKeepAliveResponse> beats = new LinkedBlockingQueue<>();
        try (CloseableClient keeper = leases.keepAlive(id, new StreamObserver<>() {
            @Override
            public void onNext(LeaseKeepAliveResponse response) {
                beats.add(response);
            }

            @Override
            public void onError(Throwable error) {}

            @Override
            public void onCompleted() {}
        })) {
            assertNotNull(keeper);
            for (int i = 0; i < BEATS; i++) {
                assertEquals(LEASE_SECONDS, next(beats, "keep-alive " + i).getTTL());
            }
            var left = result(leases.timeToLive(
                    id, LeaseOption.builder().withAttachedKeys().build()));
            assertEquals(List.of(bytes("leased")), left.getKeys());
            assertEquals(LEASE_SECONDS, left.getGrantedTTL());
        }
        BlockingQueue<WatchEvent> events = new LinkedBlockingQueue<>();
        try (Watch.Watcher watcher = client.getWatchClient()
                .watch(
                        bytes("leased"),
                        WatchOption.builder().withRevision(written + 1).build(),
                        (WatchResponse response) -> events.addAll(response.getEvents()))) {
            assertNotNull(watcher);
            assertEquals(WatchEvent.EventType.DELETE, next(events, "its end").getEventType());
        }
        assertEquals(-1, result(leases.timeToLive(id, LeaseOption.DEFAULT)).getTTL());
    }

    @Test
    void shouldLockOneAfterTheOther() throws Exception {
        long first = result(client.getLeaseClient().grant(600)).getID();
        long second = result(client.getLeaseClient().grant(600)).getID();
        LockResponse held = result(client.getLockClient().lock(bytes("lock"), first));
        assertEquals("lock/" + Long.toHexString(first), held.getKey().toString());
        CompletableFuture<LockResponse> waiting = client.getLockClient().lock(bytes("lock"), second);
        Await.holds("the second call is blocked", Duration.ofMillis(300), () -> !waiting.isDone());
        result(client.getLockClient().unlock(held.getKey()));
        assertEquals(
                "lock/" + Long.toHexString(second), result(waiting).getKey().toString());
        result(client.getLockClient().unlock(result(waiting).getKey()));
    }

    @Test
    void shouldElectOneAfterTheOther() throws Exception {
        Election election = client.getElectionClient();
        ByteSequence name = bytes("election");
        long first = result(client.getLeaseClient().grant(600)).getID();
        long second = result(client.getLeaseClient().grant(600)).getID();
        CampaignResponse leads = result(election.campaign(name, first, bytes("first")));
        CompletableFuture<CampaignResponse> waiting = election.campaign(name, second, bytes("second"));
        assertEquals(bytes("first"), result(election.leader(name)).getKv().getValue());
        result(election.proclaim(leads.getLeader(), bytes("first again")));
        assertEquals(bytes("first again"), result(election.leader(name)).getKv().getValue());
        assertFalse(waiting.isDone());
        result(election.resign(leads.getLeader()));
        assertEquals(name, result(waiting).getLeader().getName());
        assertEquals(bytes("second"), result(election.leader(name)).getKv().getValue());
        result(election.resign(result(waiting).getLeader()));
    }
}
