package io.cairn.chaos.load;

import io.cairn.api.etcd.RangeRequest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.history.Invocation.Completion;
import io.cairn.chaos.load.Workload.Actor;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/**
 * Reads one peer's local state, with or without a majority. Retries quickly after a failure, to catch the first
 * response of a new process.
 */
final class LocalReader implements Actor {
    /**
     * The pause after a successful read. It is long because only the first response of a process matters. More reads
     * would only inflate the measured throughput.
     */
    private static final Duration PACE = Duration.ofMillis(500);

    private static final Duration AFTER_FAILURE = Duration.ofMillis(25);
    private static final Duration TIMEOUT = Duration.ofMillis(1_500);
    private static final int REVISIONS_BACK_MAX = 150;

    private final int home;
    private final Supplier<List<PeerUnderTest>> peers;
    private final Random random;
    private final SharedKeys keys;
    private final Recorder recorder;
    private final RecordingClient caller;

    /**
     * @param home the index of the peer it is pinned to, from 0. An index beyond the last peer wraps around until
     *     another peer joins.
     */
    LocalReader(
            int client,
            int home,
            Supplier<List<PeerUnderTest>> peers,
            Random random,
            SharedKeys keys,
            Recorder recorder) {
        this.home = home;
        this.peers = peers;
        this.random = random;
        this.keys = keys;
        this.recorder = recorder;
        this.caller = new RecordingClient(client, recorder, TIMEOUT);
    }

    @Override
    public Duration act() {
        List<PeerUnderTest> now = peers.get();
        caller.connectTo(now.get(home % now.size()));
        return caller.call(next()) instanceof Completion.Acknowledged ? PACE : AFTER_FAILURE;
    }

    /** Reads one key, or all keys in use at the current or a recent revision. */
    private RangeRequest next() {
        RangeRequest.Builder request = RangeRequest.newBuilder().setSerializable(true);
        if (random.nextBoolean()) {
            return request.setKey(keys.any(random)).build();
        }
        request.setKey(SharedKeys.all()).setRangeEnd(SharedKeys.afterAll());
        if (random.nextBoolean()) {
            long past = recorder.revision() - random.nextInt(REVISIONS_BACK_MAX);
            request.setRevision(Math.max(recorder.first(), past));
        }
        return request.build();
    }

    @Override
    public void close() {
        caller.close();
    }
}
