package io.cairn.etcd.lease;

import io.cairn.log.peer.PeerCalls;
import io.cairn.log.proto.LeaseHandover;
import io.cairn.log.proto.LeaseRequest;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.raft.LogState;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.Lease;
import java.util.List;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the leader of an earlier term by asking all other peers; only that one answers. If it is gone, leases keep the
 * full TTL they were given.
 */
public record FormerLeader(long self, LogState log, PeerCalls calls) implements Lessor.Predecessor {
    private static final Logger LOG = LoggerFactory.getLogger(FormerLeader.class);

    @Override
    public void ask(long term, List<Lease> leases, BiConsumer<List<Lease>, List<Long>> answers) {
        log.configuration().current().stream()
                .map(Participant::id)
                .filter(id -> id != self)
                .forEach(id -> ask(id, term, leases, answers));
    }

    /** Sends batches sequentially, so that a peer that cannot answer is asked only once. */
    private void ask(long peer, long term, List<Lease> leases, BiConsumer<List<Lease>, List<Long>> answers) {
        List<Lease> first = leases.subList(0, Math.min(leases.size(), LeaseLimits.CALL_MAX));
        LeaseHandover.Builder question = LeaseHandover.newBuilder().setTerm(term);
        first.forEach(lease -> question.addLease(lease.id()).addGranted(lease.granted()));
        PeerRequest.Builder request =
                PeerRequest.newBuilder().setLease(LeaseRequest.newBuilder().setHandover(question));
        calls.call(peer, request, LeaseLimits.CALL_TIMEOUT).whenComplete((answer, failure) -> {
            if (failure != null || answer.getLease().getHandedCount() != first.size()) {
                LOG.debug("{} has no leases of term {} to hand over", Long.toHexString(peer), term, failure);
                return;
            }
            answers.accept(first, answer.getLease().getHandedList());
            if (first.size() < leases.size()) {
                ask(peer, term, leases.subList(first.size(), leases.size()), answers);
            }
        });
    }
}
