package io.cairn.log.snapshot;

import io.cairn.log.TransferStatus;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.peer.PeerCalls.PeerRefusal;
import io.cairn.log.proto.HoldRequest;
import io.cairn.log.proto.PeerRequest;
import java.io.IOException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the leader to retain its log after a snapshot fetched from a follower, and reports progress to it. */
final class LeaderHold {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderHold.class);

    private final PeerCalls calls;
    private final String name;

    /** @param name this peer's name */
    LeaderHold(PeerCalls calls, String name) {
        this.calls = calls;
        this.name = name;
    }

    /**
     * Blocks.
     *
     * @throws IOException the leader did not agree: without its log the snapshot is of no use
     */
    void ask(long leader, IncomingTransfer receiving, long minIndex) throws IOException {
        try {
            calls.call(leader, request(receiving, minIndex), TransferLimits.OFFER_TIMEOUT)
                    .get(2 * TransferLimits.OFFER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof PeerRefusal refusal) {
                throw refusal;
            }
            throw new IOException("the leader does not say whether it keeps its log", e.getCause());
        } catch (TimeoutException e) {
            throw new IOException("the leader does not say whether it keeps its log", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("stopping", e);
        }
    }

    /** Ignores the response: if the leader has purged its log, it will say so after the transfer. */
    void tell(long leader, IncomingTransfer receiving, long minIndex) {
        calls.call(leader, request(receiving, minIndex), TransferLimits.OFFER_TIMEOUT)
                .whenComplete((answer, failure) -> {
                    if (failure != null) {
                        LOG.debug("the leader was not told of the transfer", failure);
                    }
                });
    }

    private PeerRequest.Builder request(IncomingTransfer receiving, long minIndex) {
        TransferStatus now = receiving.now();
        return PeerRequest.newBuilder()
                .setHold(HoldRequest.newBuilder()
                        .setTerm(receiving.lastIncluded().term())
                        .setIndex(receiving.lastIncluded().index())
                        .setTotal(now.totalBytes())
                        .setReceived(now.bytes())
                        .setReused(now.reusedBytes())
                        .setMinIndex(minIndex)
                        .setName(name)
                        .setSource(receiving.peerName()));
    }
}
