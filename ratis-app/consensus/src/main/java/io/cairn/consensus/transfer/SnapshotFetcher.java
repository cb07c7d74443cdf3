package io.cairn.consensus.transfer;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.SnapshotFailure;
import io.cairn.consensus.TransferStatus;
import io.cairn.consensus.apply.ApplyProgress;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.raft.RaftState;
import io.cairn.consensus.raft.SnapshotInstaller;
import io.cairn.consensus.snapshot.Blocking;
import io.cairn.consensus.snapshot.LocalState;
import io.cairn.consensus.snapshot.Snapshotter;
import io.cairn.consensus.transfer.SpaceCheck.NoSpaceException;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.UnsupportedRocksDbException;
import io.cairn.store.snapshot.IncomingSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a snapshot when the leader has purged entries that this peer needs, or expects a snapshot to be faster.
 * Prefers a follower's snapshot, provided that the leader agrees to retain the entries that follow that snapshot.
 * Otherwise fetches the leader's snapshot. Files are fsynced and verified in a separate directory before Ratis is
 * notified. An interrupted transfer resumes from any available peer, and data in local snapshots is reused.
 */
public final class SnapshotFetcher implements SnapshotInstaller, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFetcher.class);

    private final PeerCalls calls;
    private final Snapshotter snapshotter;
    private final ApplyProgress progress;
    private final Clock clock;
    private final Scheduler scheduler;
    private final AtomicInteger transfers = new AtomicInteger();
    private final SnapshotReceiver receiver;
    private final SnapshotSources sources;
    private final Receiver self;
    private final SpaceCheck space;
    private final FetchBackoff backoff;

    /** The last entry that had been delivered when the last transfer failed, or null if it did not fail. */
    private volatile @Nullable EntryId failedAt;

    /**
     * The local, receiving peer.
     *
     * @param directory a dedicated directory on the store's file system
     * @param freeBytes disk bytes currently available for a transfer
     */
    record Receiver(
            long id,
            String name,
            String zone,
            RaftState raft,
            Path directory,
            LongSupplier freeBytes,
            BlockCheck blocks,
            FailStop failStop) {}

    /** @param scheduler the scheduler that runs the transfers, which block */
    SnapshotFetcher(
            Receiver self,
            LocalState state,
            PeerCalls calls,
            Snapshotter snapshotter,
            Clock clock,
            Scheduler scheduler) {
        this.self = self;
        this.progress = state.progress();
        this.calls = calls;
        this.snapshotter = snapshotter;
        this.clock = clock;
        this.scheduler = scheduler;
        this.receiver = new SnapshotReceiver(
                self.directory(),
                self.name(),
                state.snapshots(),
                state.copySources(),
                self.blocks(),
                self.raft()::term,
                TransferLimits.REREAD_BYTES_MAX,
                clock);
        this.sources = new SnapshotSources(self.id(), self.zone());
        this.space = new SpaceCheck(self.freeBytes(), clock);
        this.backoff = new FetchBackoff(clock);
    }

    /** Starts the periodic deletion of unused partial snapshots. Call once the Raft log exists. */
    public void start() {
        scheduler.every(TransferLimits.LEFTOVER_POLL_INTERVAL, this::deleteLeftover);
    }

    /**
     * Deletes a partly fetched snapshot once this peer has caught up past it from the Raft log. Its hard links would
     * keep deleted tables on disk.
     */
    private synchronized void deleteLeftover() {
        try {
            EntryId leftover = IncomingSnapshot.partialPosition(self.directory());
            if (leftover != null && leftover.index() < progress.delivered().index()) {
                IncomingSnapshot.discard(self.directory());
            }
        } catch (IOException e) {
            LOG.warn("cannot delete the unused snapshot in {}: {}", self.directory(), e.toString());
        }
    }

    @Override
    public CompletableFuture<@Nullable EntryId> fetch(long leader, EntryId first, Configuration members) {
        Request request = new Request(leader, members, first.index() - 1);
        transfers.incrementAndGet();
        // A cancellation takes effect immediately, although the transfer's thread may still be blocked. Otherwise this
        // peer would keep rejecting client requests after it has caught up from the Raft log.
        request.result.whenComplete((lastIncluded, failure) -> finish(request, failure == null));
        scheduler.execute(() -> run(request));
        return request.result;
    }

    private void run(Request request) {
        try {
            EntryId lastIncluded = fetchNow(request);
            finish(request, true);
            request.result.complete(lastIncluded);
        } catch (IOException | RuntimeException e) {
            finish(request, false);
            if (e instanceof CancelledException) {
                LOG.info("snapshot transfer stopped: {}", e.getMessage());
            } else if (!(e instanceof NoSpaceException)) {
                backoff.failed(request.leader, Objects.requireNonNullElse(e.getMessage(), e.toString()));
                LOG.warn("snapshot transfer stopped, the leader will request it again: {}", e.toString());
            }
            request.result.completeExceptionally(e);
        }
    }

    /** Records the outcome of a fetch. Only the first call for a request has an effect. Thread-safe. */
    private void finish(Request request, boolean succeeded) {
        if (request.finished.compareAndSet(false, true)) {
            failedAt = succeeded ? null : progress.delivered();
            transfers.decrementAndGet();
            request.cancelCalls();
        }
    }

    /** A leader's request to fetch a snapshot. Thread-safe. */
    private static final class Request {
        private final long leader;
        private final Configuration members;
        private final long minIndex;
        private final AtomicBoolean finished = new AtomicBoolean();

        /** The future of the fetch, which is completed early if the fetch is cancelled. */
        private final CompletableFuture<@Nullable EntryId> result = new CompletableFuture<>();

        /** The calls to a source that have no response yet. */
        private final Set<CompletableFuture<?>> pendingCalls = ConcurrentHashMap.newKeySet();

        Request(long leader, Configuration members, long minIndex) {
            this.leader = leader;
            this.members = members;
            this.minIndex = minIndex;
        }

        /** Returns a copy of the call that fails on cancellation, so that a silent source does not delay the next fetch. */
        @SuppressWarnings("CollectionUndefinedEquality") // Calls are compared by identity.
        <T> CompletableFuture<T> cancellable(CompletableFuture<T> call) {
            CompletableFuture<T> copy = call.copy();
            pendingCalls.add(copy);
            copy.whenComplete((response, failure) -> pendingCalls.remove(copy));
            if (result.isDone()) {
                cancelCalls();
            }
            return copy;
        }

        void cancelCalls() {
            pendingCalls.forEach(call -> call.completeExceptionally(new CancelledException()));
        }

        void checkCancelled() throws CancelledException {
            if (result.isDone()) {
                throw new CancelledException();
            }
        }
    }

    /**
     * Returns true from the leader's install request until the snapshot has arrived or is no longer needed. Stays true
     * after a failed transfer until the Raft log advances. Thread-safe.
     */
    public boolean inProgress() {
        EntryId failed = failedAt;
        return transfers.get() > 0 || (failed != null && failed.equals(progress.delivered()));
    }

    private @Nullable EntryId fetchNow(Request request) throws IOException {
        awaitBackoff(request);
        space.await();
        Optional<SnapshotFailure> failure = snapshotter.failure();
        if (failure.isPresent()) {
            // The install would fail for the same cause, and that stops the peer.
            throw new IOException("this peer " + failure.get().describe());
        }
        EntryId lastIncluded = fetchFromAny(request);
        if (lastIncluded == null) {
            backoff.failed(request.leader, "no member has a snapshot that the leader's Raft log continues from");
            LOG.info("the leader has no snapshot to send; its Raft log begins at {}", request.minIndex + 1);
        } else {
            backoff.succeeded();
        }
        return lastIncluded;
    }

    /** Sleeps in short steps, so that the request of a new leader does not wait behind a cancelled one. */
    private void awaitBackoff(Request request) throws IOException {
        request.checkCancelled();
        backoff.requested(request.leader);
        while (backoff.isWaiting()) {
            Blocking.sleep(clock, TransferLimits.SOURCE_RETRY_INTERVAL);
            request.checkCancelled();
        }
    }

    /**
     * Returns the fetched snapshot's last entry, or null if the leader has no snapshot and no other peer had a usable
     * one.
     */
    private @Nullable EntryId fetchFromAny(Request request) throws IOException {
        Exception failure = null;
        boolean leaderHasNone = false;
        for (long source : sources.inOrder(request.leader, request.members, calls)) {
            request.checkCancelled();
            try {
                EntryId lastIncluded = fetchFrom(source, request);
                if (lastIncluded != null) {
                    return lastIncluded;
                }
                leaderHasNone |= source == request.leader;
            } catch (NoSpaceException | CancelledException e) {
                throw e;
            } catch (UnsupportedRocksDbException e) {
                // Fetching it again would not help with a snapshot that is too new for this process' RocksDB.
                self.failStop().stop("the install of a snapshot", e);
                throw e;
            } catch (IOException | PeerRefusalException e) {
                LOG.info("no snapshot from {}: {}", Long.toHexString(source), e.toString());
                failure = e;
            }
        }
        if (failure != null && !leaderHasNone) {
            throw new IOException(
                    "no peer sent a snapshot at " + request.minIndex + " or later; last error: " + failure.getMessage(),
                    failure);
        }
        return null;
    }

    /**
     * Briefly retries a source that has started sending. The snapshots of different peers have few files in common, so
     * switching to another source would waste most of the data received so far.
     */
    private @Nullable EntryId fetchFrom(long source, Request request) throws IOException {
        Attempt attempt = new Attempt(source, request);
        while (true) {
            try {
                return receiver.fetch(source, attempt, request.minIndex, attempt);
            } catch (NoSpaceException
                    | CancelledException
                    | SnapshotReceiver.BadBlockException
                    | UnsupportedRocksDbException e) {
                throw e;
            } catch (IOException e) {
                request.checkCancelled();
                if (!attempt.shouldRetry()) {
                    throw e;
                }
                LOG.info("waiting for {} to resume sending: {}", Long.toHexString(source), e.toString());
                Blocking.sleep(clock, TransferLimits.SOURCE_RETRY_INTERVAL);
            }
        }
    }

    /** An attempt to fetch a snapshot from one source. */
    private final class Attempt implements SnapshotReceiver.Sender, SnapshotReceiver.Guard {
        private final long source;
        private final Request request;
        private final PeerCalls members;
        private final LeaderHold hold;
        private long bytesBefore = receiver.fetchedBytes();

        /** The time at which the source last sent data. Valid only if {@link #sent} is true. */
        private long sentAt;

        private boolean sent;

        /** Whether the source was retried since it last sent data. */
        private boolean retried;

        Attempt(long source, Request request) {
            this.source = source;
            this.request = request;
            this.members = calls.among(request.members);
            this.hold = new LeaderHold(members, self.name());
        }

        @Override
        public CompletableFuture<PeerResponse> call(PeerRequest.Builder message) {
            recordProgress();
            Duration timeout = message.hasChunk() ? TransferLimits.CHUNK_TIMEOUT : TransferLimits.OFFER_TIMEOUT;
            return request.cancellable(members.call(source, message, timeout));
        }

        private void recordProgress() {
            long bytes = receiver.fetchedBytes();
            if (bytes > bytesBefore) {
                bytesBefore = bytes;
                sentAt = clock.nanoTime();
                sent = true;
                retried = false;
            }
        }

        /** Returns whether to retry the source. Allows at least one retry, however long this peer itself was paused. */
        boolean shouldRetry() {
            recordProgress();
            boolean recent = clock.nanoTime() - sentAt < TransferLimits.SOURCE_SILENCE_MAX.toNanos();
            boolean retry = sent && source != request.leader && (recent || !retried);
            retried = true;
            return retry;
        }

        @Override
        public void offered(IncomingTransfer offer) throws IOException {
            if (source != request.leader) {
                hold.acquire(request.leader, offer, request.minIndex);
            }
            sources.begun(source);
        }

        @Override
        public void progressed(IncomingTransfer receiving) throws IOException {
            request.checkCancelled();
            space.require(receiving.missing());
            if (source != request.leader) {
                hold.renew(request.leader, receiving, request.minIndex);
            }
        }
    }

    /**
     * Returns a message for operators if a lack of disk space blocks a needed fetch, and otherwise an empty string.
     * Thread-safe.
     */
    public String noSpace() {
        return inProgress() ? space.reason() : "";
    }

    /**
     * Returns a message for operators if a needed fetch has failed several times in a row, and otherwise an empty
     * string. Thread-safe.
     */
    public String lastingFailure() {
        return inProgress() ? backoff.lastingFailure() : "";
    }

    /** Returns the transfer in progress, or null. Thread-safe. */
    @Nullable
    TransferStatus transfer() {
        return receiver.transfer();
    }

    /** Returns the bytes fetched since the process started, including failed transfers. */
    public long fetchedBytes() {
        return receiver.fetchedBytes();
    }

    /** Returns the bytes that did not have to be fetched because a local snapshot had them. */
    long reusedBytes() {
        return receiver.reusedBytes();
    }

    @Override
    public synchronized void install() throws IOException {
        snapshotter.replaceStore();
        scheduler.execute(sources::complete);
    }

    @Override
    public void close() {
        scheduler.close();
    }

    /** The fetch was cancelled, because the leader has changed or no longer requests it. */
    static final class CancelledException extends IOException {
        private static final long serialVersionUID = 1L;

        CancelledException() {
            super("the request was cancelled");
        }
    }
}
