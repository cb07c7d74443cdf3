package io.cairn.chaos.load;

import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.testkit.Await;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Resets the store between two runs on the same peers. Removes all keys, leases and history, so that the next run
 * begins like the first, but at a higher revision.
 */
public final class StoreReset {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    private StoreReset() {}

    /**
     * Resets the store and returns the recorder for the next run.
     *
     * @param peers healthy peers that no client is still writing to
     * @param fill writes extra keys through the given peer. The run must neither change them nor read them in recorded
     *     requests.
     * @throws Await.Overdue if a peer does not complete a step in time
     */
    public static Recorder wipe(List<PeerUnderTest> peers, Consumer<PeerUnderTest> fill) {
        Recorder between = new Recorder();
        FinalReads last = new FinalReads(between);
        PeerUnderTest any = peers.get(0);
        Await.until("every lease of the last run has ended", TIMEOUT, () -> last.revokeLeases(any));
        // Delete through every peer. Peers preserve order, so a request that a client abandoned on a peer is applied
        // before the deletion.
        for (PeerUnderTest peer : peers) {
            Await.until(peer.name() + " has deleted the last run", TIMEOUT, () -> last.deleteAll(peer));
        }
        fill.accept(any);
        Await.until(any.name() + " reports its revision", TIMEOUT, () -> last.readAll(any));
        long empty = between.revision();
        for (PeerUnderTest peer : peers) {
            Await.until(peer.name() + " has applied " + empty, TIMEOUT, () -> peer.hasApplied(empty));
        }
        Recorder next = new Recorder(empty);
        new FinalReads(next).compact(any, empty);
        return next;
    }
}
