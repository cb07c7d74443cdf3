package io.cairn.chaos.fault;

import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.client.CairnClient;
import io.cairn.common.Bytes;
import io.cairn.testkit.Await;
import io.cairn.testkit.Network;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The victim needs a snapshot, which takes minutes to transfer over its link. In the meantime, it responds to
 * heartbeats but accepts no entries.
 */
record EndlessTransfer() implements Impairment {
    /** A log that makes the snapshot large. Unlike keys, it creates no revisions that the history would have to explain. */
    private static final String BALLAST = "ballast";

    private static final int RECORD_BYTES = 512 << 10;

    /**
     * The number of ballast records. Together they exceed one Raft log segment, so that the entries that the victim
     * needs can be purged.
     */
    private static final int RECORDS = 18;

    /** The bandwidth of the victim's link. The ballast takes two and a half minutes to transfer at this rate. */
    private static final int KILOBITS_PER_SECOND = 512;

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Override
    public Set<Network.Capability> capabilities() {
        return Set.of(Network.Capability.SLOW);
    }

    @Override
    public Set<String> findings() {
        return Set.of("needs_snapshot", "snapshot_failed");
    }

    @Override
    public void begin(FaultContext context, List<PeerUnderTest> victims, Consumer<Runnable> repairs) {
        PeerUnderTest victim = victims.get(0);
        List<PeerUnderTest> others = context.cluster().others(victim);
        CairnClient client = context.cluster().connect(others, TIMEOUT);
        repairs.accept(client::close);
        victim.pause();
        try {
            appendBallast(context, client);
            repairs.accept(() -> client.log(BALLAST).delete());
            others.forEach(peer -> PurgeStorm.snapshot(context, peer));
            repairs.accept(context.network()::heal);
            context.network().throttlePeerTraffic(victim.number(), KILOBITS_PER_SECOND);
        } finally {
            victim.resume();
        }
        Await.until(
                victim.name() + " receives a snapshot",
                TIMEOUT,
                () -> victim.client().status().getTransfersCount() > 0);
    }

    private static void appendBallast(FaultContext context, CairnClient client) {
        byte[] incompressible = new byte[RECORD_BYTES];
        for (int i = 0; i < RECORDS; i++) {
            context.random().nextBytes(incompressible);
            client.log(BALLAST).append(Bytes.copyOf(incompressible));
        }
    }
}
