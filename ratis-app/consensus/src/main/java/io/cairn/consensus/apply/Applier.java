package io.cairn.consensus.apply;

import io.cairn.consensus.Consensus;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.FailStop.RemovedException;
import io.cairn.consensus.raft.CommitListener;
import io.cairn.consensus.raft.PurgeLimit;
import io.cairn.store.ReplicatedState;
import io.cairn.store.batch.CommittedEntry;
import io.cairn.store.batch.Entry;
import io.cairn.store.command.Batch;
import io.cairn.store.command.BatchResult;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.DedupEntry;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies committed entries to the store and notifies waiters. Nothing else applies entries. */
public final class Applier implements CommitListener {
    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

    /**
     * The components that the applier notifies or queries.
     *
     * @param committed the Raft log's commit index
     */
    public record Listeners(OwnBatches own, Consensus.Listener entries, LongSupplier committed) {}

    /**
     * The number of committed entries that are collected before they are applied together. More would save little, and
     * would delay the responses of the first ones.
     */
    private static final int RUN_ENTRIES_MAX = 64;

    /** The encoded size at which collected entries are applied. At this size, the fixed cost of a write no longer matters. */
    private static final int RUN_BYTES_MAX = 64 << 10;

    private final ReplicatedState store;
    private final ProposerIdentity identity;
    private final FailStop failStop;
    private final ApplyProgress progress;
    private final ApplyMeter meter;
    private final Listeners listeners;

    private volatile boolean stopping;

    /** The entries that wait to be applied together with the next entry, which is already committed. */
    private final List<CommittedEntry> run = new ArrayList<>();

    private int runBytes;

    /** @param identity the identity by which this process recognizes its own batches */
    public Applier(
            ReplicatedState store,
            ProposerIdentity identity,
            ApplyProgress progress,
            Listeners listeners,
            FailStop failStop) {
        this.store = store;

        this.identity = identity;
        this.progress = progress;
        this.meter = progress.meter();
        this.listeners = listeners;
        this.failStop = failStop;
    }

    /** Signals that this peer is shutting down, so that the closing of Ratis no longer counts as a failure. */
    public void stopping() {
        stopping = true;
    }

    public boolean isStopping() {
        return stopping;
    }

    @Override
    public EntryId delivered() {
        return progress.delivered();
    }

    @Override
    public PurgeLimit purgeLimit() {
        return progress.purgeLimit();
    }

    @Override
    public void apply(EntryId entryId, Entry entry, int bytes) {
        expectNext(entryId);
        CrashPoint.ENTRY_DELIVERED.reached();
        meter.begins();
        run.add(new CommittedEntry(entryId, entry, bytes));
        runBytes += bytes;
        if (!more(entryId) || run.size() >= RUN_ENTRIES_MAX || runBytes >= RUN_BYTES_MAX) {
            applyRun();
        }
    }

    private void applyRun() {
        if (!run.isEmpty()) {
            store.apply(run, this::applied);
            clearRun();
            progress.publish();
        }
    }

    private void clearRun() {
        run.clear();
        runBytes = 0;
    }

    private void applied(CommittedEntry entry, List<BatchResult> results) {
        progress.deliver(entry.id(), true);
        CrashPoint.ENTRY_PUBLISHED.reached();
        listeners.entries().applied(entry.id().index(), results);
        notifyProposer(entry.contents().batches(), results);
        CrashPoint.ENTRY_ANSWERED.reached();
        // The store may already show later entries of the run. A read index must include them, so reads wait until they
        // are delivered.
        if (store.lastEntry().index() <= entry.id().index()) {
            progress.publish();
        }
        listeners.own().reachedTerm(entry.id().term());
        meter.applied(entry.bytes(), entry.contents().commands(), more(entry.id()));
    }

    /** Returns whether a later entry is already committed. */
    private boolean more(EntryId entryId) {
        return listeners.committed().getAsLong() > entryId.index();
    }

    /** Notifies the proposer of its batches. */
    private void notifyProposer(List<Batch> batches, List<BatchResult> applied) {
        for (int i = 0; i < batches.size(); i++) {
            Batch batch = batches.get(i);
            if (batch.origin() == identity.id()) {
                requireOwn(batch.incarnation(), batch.nonce());
                listeners.own().applied(batch, applied.get(i));
            }
        }
    }

    @Override
    public void configuration(EntryId entryId, Configuration configuration) {
        applyRun();
        expectNext(entryId);
        boolean wasMember = store.cluster().dedupEntry(identity.id()) != null;
        store.applyConfiguration(entryId, configuration);
        CrashPoint.CONFIGURATION_APPLIED.reached();
        progress.deliver(entryId, true);
        publish(entryId);
        meter.skipped(more(entryId));
        listeners.entries().leadershipChanged();
        // Ids are never reused, so a removed member cannot reappear later in the Raft log.
        if (wasMember && store.cluster().dedupEntry(identity.id()) == null) {
            removed(new RemovedException(store.cluster().spareTable().replaced().contains(identity.id())));
        }
    }

    @Override
    public void advance(EntryId entryId) {
        applyRun();
        // Skip a configuration entry, which has already been delivered through its own callback.
        if (entryId.index() <= delivered().index()) {
            return;
        }
        expectNext(entryId);
        store.advance(entryId);
        progress.deliver(entryId, false);
        publish(entryId);
        meter.skipped(more(entryId));
    }

    private void expectNext(EntryId entryId) {
        if (entryId.index() != delivered().index() + run.size() + 1) {
            throw new FaultException("the Raft log delivered " + entryId + " after " + delivered());
        }
    }

    private void publish(EntryId entryId) {
        progress.publish();
        listeners.own().reachedTerm(entryId.term());
    }

    @Override
    public void installed() {
        // The Raft log may have been closed in the middle of a run.
        clearRun();

        CrashPoint.INSTALL_CONTINUES.reached();
        LOG.info("installed the snapshot {}; the store is at {}", delivered(), store.lastEntry());
        listeners.entries().installed();
        meter.forget();
        DedupEntry row = store.cluster().dedupEntry(identity.id());
        if (row != null) {
            requireOwn(row.incarnation(), row.nonce());
        }
        listeners.own().installed(row);
        progress.publish();
    }

    /**
     * Stops this peer if the Raft log has a batch from a later incarnation of this member, or from another process with
     * the same incarnation.
     */
    private void requireOwn(long incarnation, long nonce) {
        if (identity.isContradictedBy(incarnation, nonce)) {
            String message =
                    "this data directory is an outdated copy: either it was rolled back to an earlier version, or"
                            + " another process runs on a copy of it. It may have forgotten votes and entries, so it must"
                            + " not be used again. Stop any such process, run `cairn member reset` on this directory, and"
                            + " start this peer: it fetches the data from the other members";
            failStop.stop(message, new FailStop.HistoryConflictException(message));
            throw new FaultException(message);
        }
    }

    @Override
    public void leadershipChanged() {
        listeners.entries().leadershipChanged();
    }

    /** Stops the process because this peer was removed from the cluster. May be called on any thread. */
    public void removed(RemovedException cause) {
        if (!stopping) {

            failStop.stop(String.valueOf(cause.getMessage()), cause);
        }
    }

    @Override
    public void failed(String what, Throwable cause) {
        if (!stopping) {
            failStop.stop(what, cause);
        }
    }

    /** The callbacks that notify the proposer of applied entries. They run on the apply thread and must be quick. */
    public interface OwnBatches {
        /** Called when one of this peer's own batches was applied. */
        void applied(Batch batch, BatchResult applied);

        /**
         * Called when an entry of this term was applied. If a batch was appended in a lower term and has not been
         * applied by now, that copy of the batch will never be applied.
         */
        void reachedTerm(long term);

        /**
         * Called when a snapshot install has skipped entries. The {@code row} is this peer's deduplication entry in the
         * new store, and shows which of this peer's batches the snapshot covers.
         */
        void installed(@Nullable DedupEntry row);
    }
}
