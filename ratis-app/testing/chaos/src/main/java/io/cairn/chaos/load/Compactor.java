package io.cairn.chaos.load;

import io.cairn.api.etcd.CompactionRequest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.load.Workload.Actor;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Compacts in the background, but never past the first watcher, which must see every event. */
final class Compactor implements Actor {
    private static final Duration PACE = Duration.ofMillis(700);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int KEPT_MAX = 200;

    private final Supplier<List<PeerUnderTest>> peers;
    private final Random random;
    private final LongSupplier watchedRevision;
    private final Recorder recorder;
    private final RecordingClient caller;
    private long compacted;

    /** @param watchedRevision the revision up to which the first watcher has seen every event */
    Compactor(
            int client,
            Supplier<List<PeerUnderTest>> peers,
            Random random,
            LongSupplier watchedRevision,
            Recorder recorder) {
        this.peers = peers;
        this.random = random;
        this.watchedRevision = watchedRevision;
        this.recorder = recorder;
        this.caller = new RecordingClient(client, recorder, TIMEOUT);
    }

    @Override
    public Duration act() {
        long revision = target();
        if (revision > compacted) {
            compacted = revision;
            List<PeerUnderTest> now = peers.get();
            caller.connectTo(now.get(random.nextInt(now.size())));
            caller.call(CompactionRequest.newBuilder()
                    .setRevision(revision)
                    .setPhysical(random.nextInt(4) == 0)
                    .build());
            recorder.compacts(revision);
        }
        return PACE;
    }

    /**
     * Returns the revision to compact at. Half of the time this is the revision of a deletion, because a watch that
     * starts there must still receive the deletion.
     */
    private long target() {
        long seen = watchedRevision.getAsLong();
        long deletion = recorder.deletion();
        return random.nextBoolean() && deletion > 0 && deletion <= seen ? deletion : seen - random.nextInt(KEPT_MAX);
    }

    @Override
    public void close() {
        caller.close();
    }
}
