package io.cairn.log.application;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.log.FailStop;
import io.cairn.log.FailStop.DivergedException;
import io.cairn.log.peer.PeerNetwork;
import io.cairn.log.proto.DigestsRequest;
import io.cairn.log.proto.DigestsResponse;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.PeerRequest.CallCase;
import io.cairn.log.proto.PeerResponse;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.StateMachine;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Compares what the application's state machine did here with what it did on the voters, and stops this peer if its result has
 * no majority. Runs in the background: no write waits for it.
 */
final class DeterminismCheck implements AutoCloseable {
    /** Bounds how long a peer may serve an unverified result. Voters already compared on all entries are skipped. */
    private static final Duration COMPARE_INTERVAL = Duration.ofMillis(500);

    /** Generous: a slow peer does not delay the others. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final String name;
    private final HashingMachine machine;
    private final PeerNetwork network;
    private final FailStop failStop;
    private final Digests digests = new Digests();
    private final Scheduler scheduler;

    /** The last compared index per voter; incomplete while a request is in flight. */
    private final Map<Long, CompletableFuture<Long>> compared = new HashMap<>();

    DeterminismCheck(StateMachine application, PeerNetwork network, FailStop failStop, Scheduler scheduler) {
        this.name = application.name();
        this.machine = new HashingMachine(application);
        this.network = network;
        this.failStop = failStop;
        this.scheduler = scheduler;
    }

    /** The state machine that the store must run in place of the application's. */
    StateMachine machine() {
        return machine;
    }

    /** Call after each entry. Apply thread only. */
    void applied(long index) {
        HashingMachine.Digest digest = machine.endEntry();
        if (digest != null) {
            digests.add(index, digest);
        }
    }

    boolean isDisputed() {
        return digests.isDisputed();
    }

    void start() {
        network.service().serve(CallCase.DIGESTS, request -> respond(request.getDigests()));
        scheduler.every(COMPARE_INTERVAL, this::round);
    }

    private CompletableFuture<PeerResponse.Builder> respond(DigestsRequest request) {
        return CompletableFuture.completedFuture(PeerResponse.newBuilder()
                .setDigests(DigestsResponse.newBuilder()
                        .putAllDigests(digests.between(request.getAfter(), request.getThrough()))));
    }

    private void round() {
        List<Long> others = network.configuration().get().current().stream()
                .filter(peer -> peer.voter() && peer.id() != network.ownId())
                .map(Participant::id)
                .toList();
        compared.keySet().retainAll(others);
        for (long peer : others) {
            CompletableFuture<Long> last = compared.getOrDefault(peer, CompletableFuture.completedFuture(0L));
            if (last.isDone() && last.join() < digests.lastIndex()) {
                compared.put(peer, compare(peer, last.join()));
            }
        }
        digests.endRound(others.size() + 1).ifPresent(this::stop);
    }

    private CompletableFuture<Long> compare(long peer, long after) {
        PeerRequest.Builder request = PeerRequest.newBuilder()
                .setDigests(DigestsRequest.newBuilder().setAfter(after).setThrough(digests.lastIndex()));
        return network.calls().call(peer, request, REQUEST_TIMEOUT).handle((response, failure) -> {
            Map<Long, Integer> theirs = failure == null ? response.getDigests().getDigestsMap() : Map.of();
            theirs.forEach(digests::compare);
            return theirs.keySet().stream().reduce(after, Math::max);
        });
    }

    private void stop(Digests.Divergence found) {
        close();
        String changed = found.firstKey().isEmpty() ? "no key" : "the key '" + found.firstKey() + "' first";
        String message = "the state machine " + name + " is not deterministic: log entry " + found.index()
                + ", which changed " + changed
                + " here, had another result on another peer, and no majority confirms this one."
                + " Fix it and keep this data directory. If the other members serve clients, start this peer on an empty one;"
                + " if a majority has stopped, restore a backup";
        // Stopping writes to the disk, which the scheduler must not wait for.
        DaemonThreads.start("diverged", () -> failStop.stop(message, new DivergedException(message)));
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
