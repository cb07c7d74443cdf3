package io.cairn.chaos.run;

import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.load.FinalReads;
import io.cairn.chaos.load.Recorder;
import io.cairn.chaos.load.Workload;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.List;

/** Checks that unrenewed leases expire. This takes a full TTL, so only some runs do it. */
final class LeaseExpiryCheck {
    /**
     * The check is made in one of this many runs. The value must not be a divisor of the number of faults, so that the
     * check is eventually combined with every fault.
     */
    static final int ONE_RUN_IN = 7;

    /**
     * How long to wait for the leases to expire. It allows for a new leader, which resets every lease to its full TTL.
     */
    private static final Duration TIMEOUT =
            Workload.leaseTtlMax().multipliedBy(2).plus(Duration.ofSeconds(30));

    private LeaseExpiryCheck() {}

    static boolean isDue(long seed) {
        return Math.floorMod(seed, ONE_RUN_IN) == 0;
    }

    /**
     * Waits for all leases to expire, and returns a violation if they do not. Call it after all faults are healed and
     * clients have stopped granting and renewing leases.
     */
    static List<String> violations(PeerUnderTest peer, Recorder recorder) {
        FinalReads finalReads = new FinalReads(recorder);
        try {
            Await.until(
                    "every lease has expired",
                    TIMEOUT,
                    () -> finalReads.leases(peer).filter(List::isEmpty).isPresent());
            return List.of();
        } catch (Await.Overdue e) {
            return List.of("lease: " + e.getMessage() + "; left: "
                    + finalReads.leases(peer).orElse(List.of()));
        }
    }
}
