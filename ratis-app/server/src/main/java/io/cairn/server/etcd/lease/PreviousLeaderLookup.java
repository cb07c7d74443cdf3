package io.cairn.server.etcd.lease;

import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.RaftState;
import io.cairn.protocol.LeaseHandover;
import io.cairn.protocol.LeaseRequest;
import io.cairn.protocol.PeerRequest;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.Lease;
import java.util.List;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the leader of an earlier term by calling all other peers, since only that leader knows the remaining TTLs. If
 * it is unreachable, leases keep the full TTL they were given.
 */
record PreviousLeaderLookup(long self, RaftState raft, PeerCalls calls) implements Lessor.Predecessor {
    private static final Logger LOG = LoggerFactory.getLogger(PreviousLeaderLookup.class);

    @Override
    public void requestTtls(long term, List<Lease> leases, BiConsumer<List<Lease>, List<Long>> results) {
        raft.configuration().current().stream()
                .map(Participant::id)
                .filter(id -> id != self)
                .forEach(id -> requestTtls(id, term, leases, results));
    }

    /** Sends batches sequentially, so that a peer that does not have the TTLs is called only once. */
    private void requestTtls(long peer, long term, List<Lease> leases, BiConsumer<List<Lease>, List<Long>> results) {
        List<Lease> first = leases.subList(0, Math.min(leases.size(), LeaseLimits.CALL_MAX));
        LeaseHandover.Builder handover = LeaseHandover.newBuilder().setTerm(term);
        first.forEach(lease -> handover.addLease(lease.id()).addGranted(lease.granted()));
        PeerRequest.Builder request =
                PeerRequest.newBuilder().setLease(LeaseRequest.newBuilder().setHandover(handover));
        calls.call(peer, request, LeaseLimits.CALL_TIMEOUT).whenComplete((response, failure) -> {
            if (failure != null || response.getLease().getHandedCount() != first.size()) {
                LOG.debug("{} has no leases of term {} to hand over", Long.toHexString(peer), term, failure);
                return;
            }
            results.accept(first, response.getLease().getHandedList());
            if (first.size() < leases.size()) {
                requestTtls(peer, term, leases.subList(first.size(), leases.size()), results);
            }
        });
    }
}
