package io.cairn.chaos.run;

import io.cairn.api.etcd.HashKVRequest;
import io.cairn.api.etcd.HashKVResponse;
import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.history.HistoryEntry.PeerHash;
import io.cairn.chaos.load.FinalReads;
import io.cairn.chaos.load.Recorder;
import io.cairn.chaos.load.Workload;
import io.cairn.testkit.Await;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The final phase of a run, in which every peer accepts a write, serves a full read, and reports the hash of its
 * history.
 */
final class FinalPhase {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(12);
    private static final Duration CAUGHT_UP_TIMEOUT = Duration.ofSeconds(120);

    private final ClusterUnderTest cluster;
    private final Workload workload;
    private final Recorder recorder;
    private final List<String> late = new ArrayList<>();

    FinalPhase(ClusterUnderTest cluster, Workload workload, Recorder recorder) {
        this.cluster = cluster;
        this.workload = workload;
        this.recorder = recorder;
    }

    /** Returns the timeouts that did not block the remaining steps, one line each, or empty if there were none. */
    List<String> late() {
        return List.copyOf(late);
    }

    void run() {
        FinalReads finalReads = new FinalReads(recorder);
        List<PeerUnderTest> peers = cluster.peers();
        for (PeerUnderTest peer : peers) {
            // Peers preserve order, so no abandoned request is still in flight after this write.
            Await.until(peer.name() + " accepts a write", CAUGHT_UP_TIMEOUT, () -> finalReads.put(peer));
        }
        Await.until("every lease has ended", CAUGHT_UP_TIMEOUT, () -> finalReads.revokeLeases(peers.get(0)));
        // Write once more to learn the latest revision, because the response to a lease revocation may have been lost.
        Await.until(
                peers.get(0).name() + " accepts the last write", CAUGHT_UP_TIMEOUT, () -> finalReads.put(peers.get(0)));
        awaitWatchers(recorder.revision(), finalReads);
        finalReads.compactToDeletion(peers.get(0));
        for (PeerUnderTest peer : peers) {
            // After this write the peer has also applied the compaction, so all hashes cover the same history.
            Await.until(peer.name() + " has compacted", CAUGHT_UP_TIMEOUT, () -> finalReads.put(peer));
        }
        long revision = recorder.revision();
        for (PeerUnderTest peer : peers) {
            Await.until(peer.name() + " serves a read", CAUGHT_UP_TIMEOUT, () -> finalReads.readAll(peer));
            hash(peer, revision);
            finalReads.watchAll(peer, revision, CAUGHT_UP_TIMEOUT);
        }
        awaitWatchers(revision, finalReads);
    }

    /**
     * Waits until the watchers have reached the revision. If the open watches time out while new watches receive every
     * event, slowness is not the cause. The run then continues, so that the checks can report the missing events.
     */
    private void awaitWatchers(long revision, FinalReads finalReads) {
        if (!late.isEmpty()) {
            return;
        }
        try {
            Await.until(
                    "every watcher has seen revision " + revision,
                    CAUGHT_UP_TIMEOUT,
                    () -> workload.watchedUpTo(revision));
        } catch (Await.Overdue e) {
            cluster.peers().forEach(peer -> finalReads.watchAll(peer, revision, CAUGHT_UP_TIMEOUT));
            late.add(e.getMessage());
        }
    }

    private void hash(PeerUnderTest peer, long revision) {
        Await.until(peer.name() + " has applied " + revision, CAUGHT_UP_TIMEOUT, () -> peer.hasApplied(revision));
        Await.until(peer.name() + " reports its hash", CAUGHT_UP_TIMEOUT, () -> {
            try {
                HashKVResponse output = peer.client()
                        .maintenance(CALL_TIMEOUT)
                        .hashKV(HashKVRequest.newBuilder().setRevision(revision).build());
                recorder.record(new PeerHash(
                        peer.name(),
                        revision,
                        output.getCompactRevision(),
                        Integer.toUnsignedLong(output.getHash()),
                        System.nanoTime()));
                return true;
            } catch (StatusRuntimeException e) {
                peer.client().reconnect();
                return false;
            }
        });
    }
}
