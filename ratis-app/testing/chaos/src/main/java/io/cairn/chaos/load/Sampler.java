package io.cairn.chaos.load;

import io.cairn.api.admin.Role;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.chaos.history.HistoryEntry.PeerSample;
import io.cairn.chaos.load.Workload.Actor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Polls a peer's status. Each peer has its own sampler, so that an unresponsive one does not hide the others. */
final class Sampler implements Actor {
    private static final Duration PACE = Duration.ofMillis(200);

    private final int home;
    private final Supplier<List<PeerUnderTest>> peers;
    private final Set<PeerUnderTest> requested;
    private final Recorder recorder;

    /** @param requested the peers being polled by any sampler. As membership changes, two may pick the same peer. */
    Sampler(int home, Supplier<List<PeerUnderTest>> peers, Set<PeerUnderTest> requested, Recorder recorder) {
        this.home = home;
        this.peers = peers;
        this.requested = requested;
        this.recorder = recorder;
    }

    @Override
    public Duration act() {
        List<PeerUnderTest> now = peers.get();
        PeerUnderTest peer = now.get(home % now.size());
        if (requested.add(peer)) {
            try {
                sample(peer);
            } finally {
                requested.remove(peer);
            }
        }
        return PACE;
    }

    private void sample(PeerUnderTest peer) {
        int process = peer.starts();
        peer.status()
                .filter(status -> peer.starts() == process)
                .ifPresent(status -> recorder.record(new PeerSample(
                        peer.name(),
                        process,
                        peer.directories(),
                        status.getRole() == Role.LEADER,
                        status.getTerm(),
                        status.getRevision(),
                        status.getCommit(),
                        status.getApplied(),
                        status.getRaftLogBytes(),
                        System.nanoTime())));
    }

    @Override
    public void close() {}
}
