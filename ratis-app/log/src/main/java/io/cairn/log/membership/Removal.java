package io.cairn.log.membership;

import io.cairn.log.FailStop.RemovedException;
import io.cairn.log.peer.PeerService;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.PeerResponse;
import io.cairn.log.proto.RemovedResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stops this peer when the leader reports that it was removed. */
public final class Removal implements PeerService.Call {
    private static final Logger LOG = LoggerFactory.getLogger(Removal.class);

    /** Time to send the responses to the leader and to a client that removed this peer. */
    private static final Duration END_AFTER = Duration.ofMillis(500);

    private final Consumer<RemovedException> end;

    public Removal(Consumer<RemovedException> end) {
        this.end = end;
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> answer(PeerRequest request) {
        LOG.warn("{} says that this peer was removed", Long.toHexString(request.getSender()));
        Executor soon = CompletableFuture.delayedExecutor(END_AFTER.toMillis(), TimeUnit.MILLISECONDS);
        soon.execute(() -> end.accept(new RemovedException()));
        return CompletableFuture.completedFuture(
                PeerResponse.newBuilder().setRemoved(RemovedResponse.getDefaultInstance()));
    }
}
