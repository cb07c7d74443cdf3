package io.cairn.server.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.MetricRegistry;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.store.command.Envelope;
import io.cairn.store.model.Outcome;
import java.util.concurrent.CompletableFuture;

/** Counts the proposals that wait for their outcome and those that failed, as etcd does. */
public final class MeteredProposals implements Proposals {
    private final Proposals proposals;
    private final Counter pending;
    private final Counter failed;

    public MeteredProposals(Proposals proposals, MetricRegistry registry) {
        this.proposals = proposals;
        this.pending = registry.counter(MetricFamily.ETCD_SERVER_PROPOSALS_PENDING.series());
        this.failed = registry.counter(MetricFamily.ETCD_SERVER_PROPOSALS_FAILED_TOTAL.series());
    }

    @Override
    public CompletableFuture<Outcome> propose(Envelope sent, Requester requester) {
        pending.inc();
        CompletableFuture<Outcome> outcome = proposals.propose(sent, requester);
        outcome.whenComplete((done, error) -> {
            pending.dec();
            if (error != null) {
                failed.inc();
            }
        });
        return outcome;
    }
}
