package io.cairn.server.space;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.server.space.CompactionRule.PeriodicRule;
import io.cairn.server.space.CompactionRule.RevisionRule;
import io.cairn.store.keys.Compact;
import io.cairn.store.model.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts according to a rule while this peer is leader. A compaction proposed by one leader and appended by a later
 * one is harmless: the revision has only become older, and a revision that is already compacted is rejected.
 */
final class AutoCompactor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AutoCompactor.class);

    private final CompactionRule rule;
    private final Clock clock;
    private final Scheduler scheduler;
    private final LongSupplier revision;
    private final BooleanSupplier leads;
    private final Proposals proposals;

    /**
     * Creates a compactor.
     *
     * @param revision the store's current revision
     * @param leads whether this peer is the one to compact
     */
    AutoCompactor(
            AutoCompaction settings,
            Clock clock,
            Scheduler scheduler,
            LongSupplier revision,
            BooleanSupplier leads,
            Proposals proposals) {
        this.rule = settings.mode() == AutoCompaction.Mode.REVISION
                ? new RevisionRule(settings.revisions())
                : new PeriodicRule(settings.period(), clock.nanoTime());
        this.clock = clock;
        this.scheduler = scheduler;
        this.revision = revision;
        this.leads = leads;
        this.proposals = proposals;
    }

    void start() {
        scheduler.every(rule.pollInterval(), this::poll);
    }

    /** Compacts if a compaction is due. A failed compaction is retried at the next poll. */
    private void poll() {
        long to = rule.due(clock.nanoTime(), revision.getAsLong(), leads.getAsBoolean());
        if (to != CompactionRule.NOTHING) {
            compact(to);
        }
    }

    private void compact(long to) {
        CompletableFuture<Outcome> compacted = proposals.propose(new Compact(to, true), Requester.CLUSTER);
        compacted.whenCompleteAsync(
                (outcome, failure) -> {
                    if (failure != null) {
                        LOG.warn("automatic compaction to {} failed: {}", to, failure.toString());
                        return;
                    }
                    boolean failed = outcome instanceof Outcome.Rejected rejected
                            && rejected.reason() != Outcome.Reason.COMPACTED;
                    if (failed) {
                        LOG.warn("automatic compaction to {} rejected: {}", to, outcome);
                    } else {
                        LOG.info("compacted automatically to {}", to);
                        rule.done(clock.nanoTime(), to);
                    }
                },
                scheduler);
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
