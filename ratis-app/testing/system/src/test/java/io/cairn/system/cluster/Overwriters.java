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
import java.util.Base64;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

/**
 * Clients that each continuously overwrite their own key. Values derive from the key and the write's sequence number,
 * so the clients can run indefinitely without storing them. A configurable part of each value, initially none, is
 * incompressible. The Raft log holds the whole value, whereas a compressed RocksDB table holds little more than that
 * part.
 */
final class Overwriters implements AutoCloseable {
    /** How long a peer retries a write, across leader changes, before giving up. */
    private static final Duration TRIED_FOR = Duration.ofSeconds(7);

    /** One client. Only its own thread writes its fields, and any thread may read them. */
    private static final class Client {
        private final PeerProcess peer;
        private final String key;
        private volatile int acknowledged;
        private volatile int failed;

        /** The last acknowledged value. */
        private volatile String value = "";

        private Client(PeerProcess peer, String key) {
            this.peer = peer;
            this.key = key;
        }
    }

    /** The maximum number of retries of a write. Their timeouts add up to more than any stall of the host. */
    private static final int TRIES_MAX = 4;

    private final int valueBytes;
    private final List<Client> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<String> errors = new ConcurrentLinkedQueue<>();
    private volatile int freshBytes;
    private volatile boolean stop;

    private Overwriters(int valueBytes) {
        this.valueBytes = valueBytes;
    }

    /** Starts {@code each} clients per peer; a client writes only through its own peer. */
    static Overwriters start(int each, int valueBytes, List<PeerProcess> peers) {
        Overwriters writers = new Overwriters(valueBytes);
        for (PeerProcess peer : peers) {
            for (int i = 0; i < each; i++) {
                Client client = new Client(peer, "o/" + peer.name() + "/" + i);
                writers.clients.add(client);
                Thread thread = new Thread(() -> writers.write(client), client.key);
                writers.threads.add(thread);
                thread.start();
            }
        }
        return writers;
    }

    /**
     * Sets the incompressible part of each value, so that the clients write {@code bytes} of incompressible data per
     * second if they write {@code ofBytes} per second in total.
     */
    void freshBytesPerSecond(long bytes, long ofBytes) {
        freshBytes = (int) Math.min(valueBytes, valueBytes * bytes / ofBytes);
    }

    private String value(String key, int number) {
        String fresh = incompressible(key.hashCode() + (long) number, freshBytes);
        String head = key + " " + number + " ";
        String rest = head.repeat(1 + (valueBytes - fresh.length()) / head.length());
        return (fresh + rest).substring(0, valueBytes);
    }

    /** Returns letters that RocksDB cannot compress. The same seed gives the same letters. */
    static String incompressible(long seed, int letters) {
        byte[] bytes = new byte[letters];
        new Random(seed).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes).substring(0, letters);
    }

    private void write(Client client) {
        for (int number = 0; !stop; number++) {
            String value = value(client.key, number);
            for (int tries = 0; !put(client, value); tries++) {
                if (tries == TRIES_MAX) {
                    errors.add(client.key + " failed for good at " + number);
                    return;
                }
                Await.pause();
            }
        }
    }

    private boolean put(Client client, String value) {
        long start = System.nanoTime();
        try {
            client.peer.client().put(client.key, value);
            client.value = value;
            client.acknowledged++;
            return true;
        } catch (StatusRuntimeException e) {
            client.failed++;
            if (System.nanoTime() - start < TRIED_FOR.toNanos()) {
                errors.add(client.key + ": " + e.getStatus());
            }
            return false;
        }
    }

    private int acknowledged() {
        return clients.stream().mapToInt(c -> c.acknowledged).sum();
    }

    /** Waits until every client has had this many more writes acknowledged. */
    void awaitMoreOfEach(int more) {
        for (Client client : clients) {
            int goal = client.acknowledged + more;
            Await.until(
                    () -> goal + " acknowledged writes of " + client.key + "; there are " + client.acknowledged
                            + ", and the errors " + errors,
                    Await.LONG,
                    () -> client.acknowledged >= goal);
        }
    }

    /** Total value bytes written per second, measured over this many writes per client. */
    long bytesPerSecond(int writesOfEach) {
        int before = acknowledged();
        long start = System.nanoTime();
        awaitMoreOfEach(writesOfEach);
        double seconds = (System.nanoTime() - start) / (double) TimeUnit.SECONDS.toNanos(1);
        return (long) ((acknowledged() - before) * (double) valueBytes / seconds);
    }

    /** Lets every client finish its current write. */
    @Override
    public void close() {
        stop = true;
        threads.forEach(Await::termination);
    }

    /**
     * Checks that no write failed permanently, was lost or was applied twice, and that each key holds its last write.
     * Accepts a write that hit the peer's timeout and was retried, because the host may stall.
     */
    void assertKept(EtcdClient reader) {
        assertEquals(List.of(), List.copyOf(errors), "writes that failed");
        for (Client client : clients) {
            KeyValue found = Await.response("a read of " + client.key, () -> reader.get(client.key));
            assertEquals(client.value, found.getValue().toStringUtf8(), client.key);
            long applied = found.getVersion();
            assertTrue(
                    applied >= client.acknowledged && applied <= client.acknowledged + client.failed,
                    () -> client.key + " was applied " + applied + " times; " + client.acknowledged
                            + " writes were acknowledged, " + client.failed + " are in doubt");
        }
    }
}
