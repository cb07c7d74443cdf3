package io.cairn.consensus.membership;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.FailStop.RemovedException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.RemovedResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops this peer when the leader reports that it was removed. */
public record RemovalListener(Consumer<RemovedException> stop, Scheduler scheduler) implements PeerService.Call {
    private static final Logger LOG = LoggerFactory.getLogger(RemovalListener.class);

    /**
     * The delay before this peer stops. It leaves time to send the responses to the leader and to a client that removed
     * this peer.
     */
    private static final Duration STOP_DELAY = Duration.ofMillis(500);

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        LOG.warn("{} reports that this peer was removed", Long.toHexString(request.getSender()));
        RemovedException cause = new RemovedException(request.getRemoved().getReplaced());
        scheduler.schedule(STOP_DELAY, () -> stop.accept(cause));
        return CompletableFuture.completedFuture(
                PeerResponse.newBuilder().setRemoved(RemovedResponse.getDefaultInstance()));
    }
}
