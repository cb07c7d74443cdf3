package io.cairn.log.apply;

import io.cairn.log.FailStop;
import io.cairn.log.FailStop.RemovedException;
import io.cairn.log.ReplicatedLog;
import io.cairn.log.raft.LogConsumer;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.CrashPoint;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.Entry;
import io.cairn.statemachine.store.BatchResult;
import io.cairn.statemachine.store.DedupEntry;
import io.cairn.statemachine.store.ReplicatedState;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies committed entries to the store and notifies waiters. Nothing else applies entries. */
public final class Applier implements LogConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

    /** @param committed the log's commit index */
    public record Listeners(
            OwnBatches own, Installs installs, ReplicatedLog.Listener entries, LongSupplier committed) {}

    private final ReplicatedState store;
    private final OwnIdentity identity;
    private final FailStop failStop;
    private final ApplyProgress progress;
    private final ApplyMeter meter;
    private final Listeners listeners;

    private volatile boolean stopping;

    /** @param identity identifies this process's own batches */
    public Applier(
            ReplicatedState store,
            OwnIdentity identity,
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

    /** Signals shutdown: from now on, the Ratis division closing is not a failure. */
    public void stopping() {
        stopping = true;
    }

    @Override
    public Position delivered() {
        return progress.delivered();
    }

    @Override
    public Position reported() {
        return progress.reported();
    }

    @Override
    public Position report() {
        return progress.report();
    }

    @Override
    public void apply(Position position, Entry entry, int bytes) {

        expectNext(position);
        CrashPoint.ENTRY_DELIVERED.reached();
        meter.begins();
        List<BatchResult> applied = store.apply(position, entry.timeMillis(), entry.batches());
        progress.deliver(position, true);
        CrashPoint.ENTRY_PUBLISHED.reached();
        listeners.entries().applied(position.index(), applied);
        notifyProposer(entry.batches(), applied);
        CrashPoint.ENTRY_ANSWERED.reached();
        publish(position);
        meter.applied(bytes, more(position));
    }

    /** Whether there is more to apply already. */
    private boolean more(Position position) {
        return listeners.committed().getAsLong() > position.index();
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
    public void configuration(Position position, Configuration configuration) {

        expectNext(position);
        boolean wasMember = store.dedupEntry(identity.id()) != null;
        store.applyConfiguration(position, configuration);
        CrashPoint.CONFIGURATION_APPLIED.reached();
        progress.deliver(position, true);
        publish(position);
        meter.skipped(more(position));
        listeners.entries().leadershipChanged();
        // Ids are never reused, so a removed member cannot reappear later in the log.
        if (wasMember && store.dedupEntry(identity.id()) == null) {
            removed();
        }
    }

    @Override
    public void advance(Position position) {
        // Configuration entries have already been delivered.
        if (position.index() <= delivered().index()) {
            return;
        }
        expectNext(position);
        store.advance(position);
        progress.deliver(position, false);
        publish(position);
        meter.skipped(more(position));
    }

    private void expectNext(Position position) {
        if (position.index() != delivered().index() + 1) {
            throw new FaultException("the log delivered " + position + " after " + delivered());
        }
    }

    private void publish(Position position) {
        progress.publish();
        listeners.own().reachedTerm(position.term());
    }

    @Override
    public CompletableFuture<@Nullable Position> fetch(long leader, Position first, Configuration members) {
        return listeners.installs().fetch(leader, first, members);
    }

    @Override
    public void install() throws IOException {
        listeners.installs().install();
        CrashPoint.INSTALL_CONTINUES.reached();
        LOG.info("installed the snapshot {}; the store is at {}", delivered(), store.position());
        listeners.entries().installed();
        meter.forget();
        DedupEntry row = store.dedupEntry(identity.id());
        if (row != null) {
            requireOwn(row.incarnation(), row.nonce());
        }
        listeners.own().installed(row);
        progress.publish();
    }

    /** The log has a batch of a later start than this one, or of another process with this start's number. */
    private void requireOwn(long incarnation, long nonce) {
        if (identity.isContradictedBy(incarnation, nonce)) {
            String message =
                    "this data directory is not the latest of its member: it was set back to an earlier copy, or"
                            + " another process runs on a copy of it. It may have forgotten votes and entries, so it must not be"
                            + " used again. Stop any such process, run `cairn member reset` on this directory, and start this"
                            + " peer: it fetches the data from the other members";
            failStop.stop(message, new FailStop.DivergedException(message));
            throw new FaultException(message);
        }
    }

    @Override
    public void leadershipChanged() {
        listeners.entries().leadershipChanged();
    }

    /** This peer has learned that it was removed from the cluster: the process must stop. Any thread. */
    public void removed() {
        if (!stopping) {
            RemovedException cause = new RemovedException();
            failStop.stop(String.valueOf(cause.getMessage()), cause);
        }
    }

    @Override
    public void failed(String what, Throwable cause) {
        if (!stopping) {
            failStop.stop(what, cause);
        }
    }

    /** Supplies snapshots from other peers when the required log entries have been purged. */
    public interface Installs {

        /**
         * Fetches and verifies a snapshot that a log starting at {@code first} can continue from; null if the leader
         * has none and needs none. Thread-safe; must not block. The caller cancels by failing the future.
         */
        CompletableFuture<@Nullable Position> fetch(long leader, Position first, Configuration members);

        /** Takes on the snapshot of the last fetch, and restarts the {@link ApplyProgress}. The log must be closed. Blocks. */
        void install() throws IOException;
    }

    /** Apply callbacks for the proposer. They run on the apply thread and must be quick. */
    public interface OwnBatches {
        /** One of this peer's own batches was delivered. */
        void applied(Batch batch, BatchResult applied);

        /** An entry of this term was applied: copies appended in lower terms and not seen by now are lost. */
        void reachedTerm(long term);

        /** A snapshot install skipped entries; the row shows which of this peer's batches it covers. */
        void installed(@Nullable DedupEntry row);
    }
}
