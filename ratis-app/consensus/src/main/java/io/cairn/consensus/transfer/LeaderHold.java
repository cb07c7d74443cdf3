package io.cairn.consensus.transfer;

import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.snapshot.Blocking;
import io.cairn.protocol.HoldRequest;
import io.cairn.protocol.PeerRequest;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests a retention hold on the leader's Raft log for a snapshot that is fetched from a follower, and reports the
 * progress of the transfer to the leader.
 */
record LeaderHold(PeerCalls calls, String ownName) {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderHold.class);

    /**
     * Requests the retention hold from the leader. Blocks.
     *
     * @throws IOException if the leader did not respond. The snapshot is useless without the leader's later entries.
     */
    void acquire(long leader, IncomingTransfer receiving, long minIndex) throws IOException {
        Blocking.get(
                calls.call(leader, request(receiving, minIndex), TransferLimits.OFFER_TIMEOUT),
                TransferLimits.OFFER_TIMEOUT.multipliedBy(2),
                "the leader did not confirm that it retains its Raft log");
    }

    /**
     * Renews the hold and reports progress. Ignores the response: if the leader has purged its Raft log, it requests
     * another install after the transfer.
     */
    void renew(long leader, IncomingTransfer receiving, long minIndex) {
        calls.call(leader, request(receiving, minIndex), TransferLimits.OFFER_TIMEOUT)
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        LOG.debug("could not report the transfer to the leader", failure);
                    }
                });
    }

    private PeerRequest.Builder request(IncomingTransfer receiving, long minIndex) {
        return PeerRequest.newBuilder()
                .setHold(HoldRequest.newBuilder()
                        .setTerm(receiving.lastIncluded().term())
                        .setIndex(receiving.lastIncluded().index())
                        .setTotal(receiving.total())
                        .setReceived(receiving.received().getAsLong())
                        .setReused(receiving.reused())
                        .setMinIndex(minIndex)
                        .setName(ownName)
                        .setSource(receiving.peerName()));
    }
}
