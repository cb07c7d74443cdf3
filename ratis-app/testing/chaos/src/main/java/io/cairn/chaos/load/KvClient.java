package io.cairn.chaos.load;

import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.history.Invocation.Completion;
import io.cairn.chaos.load.Workload.Actor;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** Sends reads and writes sequentially at a steady rate. It is either pinned to one peer or moves among all peers. */
final class KvClient implements Actor {
    private static final Duration PACE = Duration.ofMillis(10);
    private static final Duration AFTER_FAILURE = Duration.ofMillis(50);

    /**
     * The request timeout. It is below the peer's own 7 s timeout, so that many requests end with an unknown outcome.
     */
    private static final Duration TIMEOUT = Duration.ofMillis(1_500);

    private static final int CALLS_PER_PEER = 20;

    /**
     * The number of clients that use register keys. It is small enough that the check can search all orders of their
     * operations.
     */
    private static final int REGISTER_CLIENTS = 4;

    private final int home;
    private final Supplier<List<PeerUnderTest>> peers;
    private final Random random;
    private final RequestGenerator generator;
    private final RecordingClient caller;
    private int calls;

    /**
     * Which peer a client uses and what it sends.
     *
     * @param home the index of the peer it is pinned to, from 0, or -1 to move between peers
     * @param reader whether it is read-only
     */
    record Kind(int home, boolean reader) {}

    KvClient(
            int client,
            Kind kind,
            Supplier<List<PeerUnderTest>> peers,
            Random random,
            SharedKeys keys,
            GrantedLeases leases,
            Recorder recorder) {
        this.home = kind.home();
        this.peers = peers;
        this.random = random;
        this.generator =
                new RequestGenerator(random, "c" + client, keys, leases, client < REGISTER_CLIENTS, kind.reader());
        this.caller = new RecordingClient(client, recorder, TIMEOUT);
    }

    @Override
    public Duration act() {
        List<PeerUnderTest> now = peers.get();
        if (home >= 0) {
            caller.connectTo(now.get(home % now.size()));
        } else if (calls % CALLS_PER_PEER == 0) {
            caller.connectTo(now.get(random.nextInt(now.size())));
        }
        calls++;
        long began = System.nanoTime();
        if (caller.call(generator.next()) instanceof Completion.Acknowledged acknowledged) {
            generator.onResponse(acknowledged.response());
            return PACE.minusNanos(System.nanoTime() - began);
        }
        calls = 0;
        return AFTER_FAILURE;
    }

    @Override
    public void close() {
        caller.close();
    }
}
