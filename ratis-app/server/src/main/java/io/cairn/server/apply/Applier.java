package io.cairn.server.apply;

import io.cairn.server.contract.FailStop;
import io.cairn.server.contract.FailStop.Removed;
import io.cairn.server.raft.model.LogConsumer;
import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.CrashPoint;
import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.checkpoint.Checkpoint;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.store.Applied;
import io.cairn.statemachine.store.OriginRow;
import io.cairn.statemachine.store.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Applies committed entries to the store and notifies waiters. The store's only writer. */
public final class Applier implements LogConsumer {
    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

    /**
     * Set once before the log starts rather than at construction, because the listeners depend on the log.
     *
     * @param committed the log's commit index
     */
    public record Listeners(
            OwnBatches own, Installs installs, Leadership leadership, EntryListener entries, LongSupplier committed) {}

    /** Notified of leadership changes. Must not block. */
    public interface Leadership {
        void changed();
    }

    private final Store store;
    private final OwnIdentity identity;
    private final FailStop failStop;
    private final AppliedIndex appliedIndex = new AppliedIndex();
    private final ApplyMeter meter;
    private @Nullable Listeners listeners;
    private volatile Position delivered;

    /** Term of the last entry preceding the term of {@link #delivered}. Written before that field. */
    private volatile long termBefore;

    private volatile Position claim;
    private volatile Position reportable;
    private volatile Position reported;
    private volatile long lastChange;
    private volatile boolean paused;
    private volatile boolean stopping;

    /**
     * @param identity identifies this process's own batches
     * @param from the position to replay from: that of the checkpoint last reported to the log
     */
    public Applier(Store store, OwnIdentity identity, Position from, ApplyMeter meter, FailStop failStop) {
        this.meter = meter;
        this.store = store;
        this.identity = identity;
        this.failStop = failStop;
        this.delivered = from;
        this.claim = lower(from, store.position());
        this.reportable = from;
        this.reported = from;
        this.lastChange = store.position().index();
        appliedIndex.publish(store.published().index());
    }

    public void listen(Listeners who) {
        listeners = who;
    }

    private Listeners listeners() {
        return Objects.requireNonNull(listeners, "the log started before its listeners");
    }

    public AppliedIndex appliedIndex() {
        return appliedIndex;
    }

    public ApplyMeter meter() {
        return meter;
    }

    /** Index of the last entry that changed the state; reads need not wait for later ones. Thread-safe. */
    public long lastChange() {
        return lastChange;
    }

    /**
     * The position that a checkpoint started now may claim: both delivered by the log and present in the store's files.
     * After an install or restart, the files are ahead of the log. Thread-safe.
     */
    public Position claim() {
        return claim;
    }

    private static Position lower(Position one, Position other) {
        return one.index() <= other.index() ? one : other;
    }

    /** Raises the purge limit to a finished checkpoint's position for the log's next query. Thread-safe. */
    public synchronized void allowPurge(Position claim) {
        if (claim.index() > reportable.index()) {
            reportable = claim;
        }
    }

    /** Signals shutdown: from now on, the Ratis division closing is not a failure. */
    public void stopping() {
        stopping = true;
    }

    @Override
    public Position delivered() {
        return delivered;
    }

    @Override
    public Position reported() {
        return reported;
    }

    @Override
    public synchronized Position report() {
        reported = reportable;
        return reported;
    }

    @Override
    public void batches(Position position, List<Batch> batches, int bytes) {
        if (paused) {
            return;
        }
        expectNext(position);
        CrashPoint.ENTRY_DELIVERED.reached();
        meter.begins(System.nanoTime());
        List<Applied> applied = store.apply(position, batches);
        deliver(position);
        lastChange = position.index();
        CrashPoint.ENTRY_PUBLISHED.reached();
        listeners().entries().applied(position.index(), applied);
        tellOwn(batches, applied);
        CrashPoint.ENTRY_ANSWERED.reached();
        announce(position);
        meter.applied(bytes, System.nanoTime(), more(position));
    }

    /** Whether there is more to apply already. */
    private boolean more(Position position) {
        return listeners().committed().getAsLong() > position.index();
    }

    /** Notifies the proposer of its batches. */
    private void tellOwn(List<Batch> batches, List<Applied> applied) {
        for (int i = 0; i < batches.size(); i++) {
            Batch batch = batches.get(i);
            if (batch.origin() == identity.id()) {
                identity.check(batch);
                listeners().own().applied(batch, applied.get(i));
            }
        }
    }

    @Override
    public void configuration(Position position, Configuration configuration) {
        if (paused) {
            return;
        }
        expectNext(position);
        boolean tookPart = store.origin(identity.id()) != null;
        store.applyConfiguration(position, configuration);
        CrashPoint.CONFIGURATION_APPLIED.reached();
        deliver(position);
        lastChange = position.index();
        announce(position);
        meter.went(System.nanoTime(), more(position));
        listeners().leadership().changed();
        // Ids are never reused, so a removed member cannot reappear later in the log.
        if (tookPart && store.origin(identity.id()) == null) {
            removed();
        }
    }

    @Override
    public void advance(Position position) {
        // Configuration entries have already been delivered.
        if (paused || position.index() <= delivered.index()) {
            return;
        }
        expectNext(position);
        store.advance(position);
        deliver(position);
        announce(position);
        meter.went(System.nanoTime(), more(position));
    }

    /**
     * The term of the last entry preceding the given term, or 0 unless the latest delivered entry has the given term.
     * Thread-safe.
     */
    public long termBefore(long term) {
        return delivered.term() == term ? termBefore : 0;
    }

    private void deliver(Position position) {
        if (position.term() != delivered.term()) {
            termBefore = delivered.term();
        }
        delivered = position;
    }

    private void expectNext(Position position) {
        if (position.index() != delivered.index() + 1) {
            throw new FaultException("the log delivered " + position + " after " + delivered);
        }
    }

    private void announce(Position position) {
        claim = lower(delivered, store.position());
        appliedIndex.publish(store.published().index());
        listeners().own().reachedTerm(position.term());
    }

    @Override
    public CompletableFuture<@Nullable Position> install(long leader, Position first) {
        return listeners().installs().fetch(leader, first);
    }

    @Override
    public void pause() {
        paused = true;
        listeners().installs().abandonCheckpoints();
    }

    @Override
    public void reinitialize() throws IOException {
        Installs installs = listeners().installs();
        Installs.Fetched fetched = installs.fetched();
        boolean opened = store.install(fetched.files());
        installs.finished();
        continueFrom(fetched.claim());
        CrashPoint.INSTALL_CONTINUES.reached();
        LOG.info(
                "installed the checkpoint {}; {}",
                fetched.claim(),
                opened ? "the store is now at " + store.position() : "the live store was ahead and stays");
        meter.forget();
        paused = false;
        lastChange = store.position().index();
        listeners().own().installed(store.origin(identity.id()));
        appliedIndex.publish(store.published().index());
    }

    /** Starts from a checkpoint instead of the empty store. Call before the log exists. */
    public void startFrom(Checkpoint checkpoint) throws IOException {
        store.install(checkpoint.files());
        continueFrom(checkpoint.claim());
        lastChange = store.position().index();
        appliedIndex.publish(store.published().index());
    }

    private synchronized void continueFrom(Position installed) {
        delivered = installed;
        claim = installed;
        reportable = installed;
        reported = installed;
    }

    @Override
    public void leadershipChanged() {
        listeners().leadership().changed();
    }

    @Override
    public void removed() {
        if (!stopping) {
            Removed cause = new Removed();
            failStop.stop(String.valueOf(cause.getMessage()), cause);
        }
    }

    @Override
    public void failed(String what, Throwable cause) {
        if (!stopping) {
            failStop.stop(what, cause);
        }
    }

    /** Notified of every entry with commands, whichever peer proposed them. */
    public interface EntryListener {
        /**
         * Called after an entry is applied and published, before readers are notified. Apply thread; must be quick.
         *
         * @param applied the results of the entry's batches
         */
        void applied(long index, List<Applied> applied);
    }

    /** Supplies checkpoints from other peers when the required log entries have been purged. */
    public interface Installs {
        /** A fetched checkpoint: its claimed position and verified files. */
        record Fetched(Position claim, Path files) {}

        /**
         * Fetches and verifies a checkpoint that a log starting at {@code first} can continue from; null if the leader
         * has none and needs none. Thread-safe; must not block. The caller cancels by failing the future.
         */
        CompletableFuture<@Nullable Position> fetch(long leader, Position first);

        /** The result of the last fetch. Apply thread only. */
        Fetched fetched();

        /** Adopts the files as a local checkpoint once they were opened or found unnecessary. Apply thread only. */
        void finished() throws IOException;

        /**
         * Starts the install of the last fetch, which lasts until {@link #finished}. Checkpoints in progress capture
         * state that the install replaces and must not be published. Must not block.
         */
        void abandonCheckpoints();
    }

    /** Apply callbacks for the proposer. They run on the apply thread and must be quick. */
    public interface OwnBatches {
        /** One of this peer's own batches was delivered. */
        void applied(Batch batch, Applied applied);

        /** An entry of this term was applied: copies appended in lower terms and not seen by now are lost. */
        void reachedTerm(long term);

        /** A checkpoint install skipped entries; the row shows which of this peer's batches it covers. */
        void installed(@Nullable OriginRow row);
    }
}
