package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.KeyValue;
import io.cairn.testkit.Await;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.PeerProcess;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Clients that continuously write new keys, each only once, so a key's version shows how often its write was applied.
 * Tracks which writes were acknowledged and which are in doubt.
 */
final class Writers implements AutoCloseable {
    /** How long a peer retries a write, across leader changes, before giving up. */
    private static final Duration TRIED_FOR = Duration.ofSeconds(7);

    private static final AtomicInteger NUMBER = new AtomicInteger();

    private final List<Thread> threads = new ArrayList<>();
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();
    private final Map<String, String> inDoubt = new ConcurrentHashMap<>();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private final Queue<String> early = new ConcurrentLinkedQueue<>();
    private final AtomicLong slowestNanos = new AtomicLong();
    private final String prefix = "w" + NUMBER.incrementAndGet() + "/";
    private final String value;
    private volatile boolean stop;

    private Writers(String value) {
        this.value = value;
    }

    /** Starts {@code each} writers per peer; a writer uses only its own peer. */
    static Writers start(int each, List<PeerProcess> peers) {
        return start(each, "", peers);
    }

    /** @param ballast makes every value larger */
    static Writers start(int each, String ballast, List<PeerProcess> peers) {
        Writers writers = new Writers(ballast);
        for (PeerProcess peer : peers) {
            for (int i = 0; i < each; i++) {
                String own = writers.prefix + peer.name() + "/" + i + "/";
                Thread thread = new Thread(() -> writers.write(peer, own), own);
                thread.start();
                writers.threads.add(thread);
            }
        }
        return writers;
    }

    private void write(PeerProcess peer, String prefix) {
        for (int n = 0; !stop; n++) {
            String key = prefix + n;
            String text = key + " " + value;
            long start = System.nanoTime();
            try {
                peer.client().put(key, text);
                acknowledged.put(key, text);
            } catch (StatusRuntimeException e) {
                inDoubt.put(key, text);
                String error = key + ": " + e.getStatus();
                errors.add(error);
                if (System.nanoTime() - start < TRIED_FOR.toNanos()) {
                    early.add(error);
                }
                Await.pause();
            }
            slowestNanos.accumulateAndGet(System.nanoTime() - start, Math::max);
        }
    }

    int acknowledged() {
        return acknowledged.size();
    }

    /** Waits until this many more writes have been acknowledged. */
    void awaitMore(int more) {
        awaitMore(more, Await.LONG);
    }

    void awaitMore(int more, Duration timeout) {
        int goal = acknowledged() + more;
        Await.until(
                () -> goal + " acknowledged writes; there are " + acknowledged() + ", and the errors "
                        + errors.stream().limit(10).toList(),
                timeout,
                () -> acknowledged() >= goal);
    }

    /** Lets every writer finish its current write. */
    @Override
    public void close() {
        stop = true;
        threads.forEach(Await::termination);
    }

    /** The errors of failed writes, oldest first. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    /** Asserts that no write failed. Allows one timed-out write per writer, because the host may stall. */
    void assertNoneFailed() {
        assertNoneFailedBut(List.of());
    }

    /** Like {@link #assertNoneFailed}, but ignores failures through these peers. */
    void assertNoneFailedBut(List<PeerProcess> through) {
        assertEquals(List.of(), without(through, early), "writes that failed");
        List<String> given = without(through, errors);
        assertTrue(given.size() <= threads.size(), () -> "writes that failed: " + given);
    }

    private static List<String> without(List<PeerProcess> through, Queue<String> errors) {
        return errors.stream()
                .filter(e -> through.stream().noneMatch(p -> e.contains("/" + p.name() + "/")))
                .toList();
    }

    /** The highest latency of any finished write, successful or not. */
    Duration slowest() {
        return Duration.ofNanos(slowestNanos.get());
    }

    /** Every acknowledged write is there, no write was applied twice, and nothing else was written since. */
    void assertExactlyOnce(EtcdClient client, long revisionBefore) {
        int found = assertKept(client);
        assertEquals(revisionBefore + found, client.revision(), "one revision for each write that is there");
    }

    /**
     * Every acknowledged write is there, and no write was applied twice.
     *
     * @return how many writes are there
     */
    int assertKept(EtcdClient client) {
        Map<String, KeyValue> found = client.all(prefix).stream()
                .collect(Collectors.toMap(kv -> kv.getKey().toStringUtf8(), Function.identity()));
        List<String> lost = acknowledged.keySet().stream()
                .filter(k -> !found.containsKey(k))
                .toList();
        assertEquals(List.of(), lost, "acknowledged and lost");
        found.forEach((key, kv) -> {
            assertEquals(1, kv.getVersion(), "how often " + key + " was applied");
            String written = acknowledged.getOrDefault(key, inDoubt.get(key));
            assertEquals(written, kv.getValue().toStringUtf8(), "value of " + key);
        });
        return found.size();
    }
}
