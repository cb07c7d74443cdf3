package io.cairn.system.cluster;

import io.cairn.testkit.Await;
import io.cairn.testkit.PeerProcess;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicInteger;

/** Clients that continuously read one key linearizably through one peer and record every value they see. */
final class Readers implements AutoCloseable {
    private final Set<String> seen = new ConcurrentSkipListSet<>();
    private final AtomicInteger responses = new AtomicInteger();
    private final AtomicInteger tries = new AtomicInteger();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stop;

    private Readers() {}

    static Readers start(int count, PeerProcess peer, String key) {
        Readers readers = new Readers();
        for (int i = 0; i < count; i++) {
            Thread thread = new Thread(() -> readers.read(peer, key), "reader-" + i);
            thread.start();
            readers.threads.add(thread);
        }
        return readers;
    }

    private void read(PeerProcess peer, String key) {
        while (!stop) {
            tries.incrementAndGet();
            try {
                seen.add(peer.client().get(key).getValue().toStringUtf8());
                responses.incrementAndGet();
            } catch (StatusRuntimeException failed) {
                // Failing is correct for a peer that cannot know the current value.
                Await.pause();
            }
        }
    }

    void awaitTries(int count) {
        Await.until(count + " reads", () -> tries.get() >= count);
    }

    void awaitResponses(int count) {
        Await.until(count + " responses", () -> responses.get() >= count);
    }

    /** The distinct values seen. */
    List<String> seen() {
        return List.copyOf(seen);
    }

    @Override
    public void close() {
        stop = true;
        threads.forEach(Await::termination);
    }
}
