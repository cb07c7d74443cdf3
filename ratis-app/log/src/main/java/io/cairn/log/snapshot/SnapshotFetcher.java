package io.cairn.log.snapshot;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.log.TransferStatus;
import io.cairn.log.apply.Applier.Installs;
import io.cairn.log.apply.Applier.Installs.Fetched;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.peer.PeerCalls.PeerRefusal;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.PeerResponse;
import io.cairn.log.raft.LogState;
import io.cairn.log.snapshot.SpaceCheck.NoSpaceException;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a snapshot when the leader has purged entries that this peer needs. Uses a follower's snapshot if the
 * leader agrees to retain the log after it, otherwise the leader's. Files are fsynced and verified in a separate
 * directory before the log is notified. An interrupted transfer resumes from any available peer, and data in local
 * snapshots is reused.
 */
public final class SnapshotFetcher implements Installs, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotFetcher.class);

    private final Path directory;
    private final PeerCalls calls;
    private final Snapshotter snapshotter;
    private final ExecutorService thread;
    private final AtomicInteger transfers = new AtomicInteger();
    private final SnapshotReceiver receiver;
    private final SnapshotSources sources;
    private final LeaderHold hold;
    private final SpaceCheck room;

    /** The log position when the last transfer failed; null if it did not fail. */
    private volatile @Nullable Position brokenAt;

    private volatile @Nullable Fetched fetched;

    /** Completes when the install no longer needs the files in the incoming directory. */
    private volatile CompletableFuture<?> installed = CompletableFuture.completedFuture(null);

    /**
     * The local, receiving peer.
     *
     * @param name the peer's name
     * @param room disk bytes currently available for a transfer
     */
    public record Receiver(long id, String name, LogState log, LongSupplier room) {}

    /** @param directory a dedicated directory on the store's file system */
    public SnapshotFetcher(Path directory, Receiver me, PeerCalls calls, Snapshotter snapshotter) {
        this.receiver = new SnapshotReceiver(directory, me.name(), snapshotter::lendTo, me.log()::term);
        this.sources = new SnapshotSources(me.id(), me.log());
        this.hold = new LeaderHold(calls, me.name());
        this.room = new SpaceCheck(me.room());
        this.directory = directory;
        this.calls = calls;
        this.snapshotter = snapshotter;
        this.thread = Executors.newSingleThreadExecutor(DaemonThreads.named("snapshot-fetcher"));
    }

    @Override
    public CompletableFuture<@Nullable Position> fetch(long leader, Position first) {
        CompletableFuture<@Nullable Position> done = new CompletableFuture<>();
        transfers.incrementAndGet();
        thread.execute(() -> {
            try {
                Position lastIncluded = fetchNow(new Request(leader, first.index() - 1, done));
                brokenAt = null;
                done.complete(lastIncluded);
            } catch (IOException | RuntimeException e) {
                brokenAt = snapshotter.delivered();
                if (e instanceof NotWantedException) {
                    LOG.info("snapshot transfer stopped: {}", e.getMessage());
                } else if (!(e instanceof NoSpaceException)) {
                    LOG.warn("snapshot transfer stopped, the leader will ask again: {}", e.toString());
                }
                done.completeExceptionally(e);
            } finally {
                transfers.decrementAndGet();
            }
        });
        return done;
    }

    /** @param answer completed early if the fetch is cancelled */
    private record Request(long leader, long minIndex, CompletableFuture<?> answer) {
        void require() throws NotWantedException {
            if (answer.isDone()) {
                throw new NotWantedException();
            }
        }
    }

    /**
     * True from the leader's install request until the snapshot has arrived or is no longer needed. Stays true after
     * a failed transfer until the log advances. Thread-safe.
     */
    public boolean inProgress() {
        Position broken = brokenAt;
        return transfers.get() > 0 || (broken != null && broken.equals(snapshotter.delivered()));
    }

    /**
     * Ratis opens a fetched snapshot on its apply thread, some time after acknowledging it to the leader. A leader
     * that has purged more of its log meanwhile requests the next install immediately.
     */
    private void awaitInstalled() throws IOException {
        try {
            installed.get(TransferLimits.INSTALLED_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the snapshot fetched before is not installed yet", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("stopping", e);
        }
    }

    private @Nullable Position fetchNow(Request request) throws IOException {
        request.require();
        awaitInstalled();
        room.await();
        Position lastIncluded = fetchFromAny(request);
        if (lastIncluded == null) {
            LOG.info("the leader has no snapshot to give; its log begins at {}", request.minIndex + 1);
            return null;
        }
        fetched = new Fetched(lastIncluded, directory.resolve(Snapshot.FILES));
        return lastIncluded;
    }

    /** Null if the leader has no snapshot and no other peer had a usable one. */
    private @Nullable Position fetchFromAny(Request request) throws IOException {
        Exception failure = null;
        for (long source : sources.inOrder(request.leader)) {
            request.require();
            try {
                Position lastIncluded = fetchFrom(source, request);
                if (lastIncluded != null) {
                    return lastIncluded;
                }
                failure = source == request.leader ? null : failure;
            } catch (NoSpaceException | NotWantedException e) {
                throw e;
            } catch (IOException | PeerRefusal e) {
                LOG.info("no snapshot from {}: {}", Long.toHexString(source), e.toString());
                failure = e;
            }
        }
        if (failure != null) {
            throw new IOException(
                    "nobody sent a snapshot at " + request.minIndex + " or later; the last one: "
                            + failure.getMessage(),
                    failure);
        }
        return null;
    }

    /** Briefly retries a source that has started sending, because other sources can reuse little of its data. */
    private @Nullable Position fetchFrom(long source, Request request) throws IOException {
        Step step = new Step(source, request);
        while (true) {
            try {
                return receiver.fetch(source, step, request.minIndex, step);
            } catch (NoSpaceException | NotWantedException e) {
                throw e;
            } catch (IOException e) {
                request.require();
                if (!step.mayAnswerAgain()) {
                    throw e;
                }
                LOG.info("waiting for {} to go on sending: {}", Long.toHexString(source), e.toString());
                pause();
            }
        }
    }

    private static void pause() throws IOException {
        try {
            TimeUnit.NANOSECONDS.sleep(TransferLimits.SOURCE_RETRY_AFTER.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("stopping", e);
        }
    }

    /** One source of one transfer. */
    private final class Step implements SnapshotReceiver.Sender, SnapshotReceiver.Guard {
        private final long source;
        private final Request request;
        private long bytesBefore = receiver.fetchedBytes();

        /** When the source last sent data; undefined until it has. */
        private long sentAt;

        private boolean sent;

        /** Whether the source was retried since then. */
        private boolean askedAgain;

        Step(long source, Request request) {
            this.source = source;
            this.request = request;
        }

        @Override
        public CompletableFuture<PeerResponse> call(PeerRequest.Builder request) {
            noteProgress();
            Duration within = request.hasChunk() ? TransferLimits.CHUNK_TIMEOUT : TransferLimits.OFFER_TIMEOUT;
            return calls.call(source, request, within);
        }

        private void noteProgress() {
            long bytes = receiver.fetchedBytes();
            if (bytes > bytesBefore) {
                bytesBefore = bytes;
                sentAt = System.nanoTime();
                sent = true;
                askedAgain = false;
            }
        }

        /** Whether to retry the source. Allows at least one retry, however long this peer itself was paused. */
        boolean mayAnswerAgain() {
            noteProgress();
            boolean soon = System.nanoTime() - sentAt < TransferLimits.SOURCE_SILENCE_MAX.toNanos();
            boolean may = sent && source != request.leader && (soon || !askedAgain);
            askedAgain = true;
            return may;
        }

        @Override
        public void offered(IncomingTransfer offer) throws IOException {
            if (source != request.leader) {
                hold.ask(request.leader, offer, request.minIndex);
            }
            sources.begun(source);
        }

        @Override
        public void goesOn(IncomingTransfer receiving) throws IOException {
            request.require();
            room.require(receiving.missing());
            if (source != request.leader) {
                hold.tell(request.leader, receiving, request.minIndex);
            }
        }
    }

    /** A human-readable message if lack of disk space blocks a needed fetch; otherwise empty. Thread-safe. */
    public String noSpace() {
        return inProgress() ? room.reason() : "";
    }

    /** The transfer in progress, or null. Thread-safe. */
    public @Nullable TransferStatus transfer() {
        return receiver.transfer();
    }

    /** Bytes fetched since the process started, including failed transfers. */
    public long fetchedBytes() {
        return receiver.fetchedBytes();
    }

    /** Bytes that did not have to be fetched because a snapshot here had them. */
    public long reusedBytes() {
        return receiver.reusedBytes();
    }

    @Override
    public Fetched fetched() {
        return Objects.requireNonNull(fetched, "nothing was fetched");
    }

    @Override
    public void finished() {
        snapshotter.adopt(directory).thenRun(() -> {
            sources.complete();
            installed.complete(null);
        });
    }

    @Override
    public void abandonSnapshots() {
        // A result that was not consumed stays available in case it is requested again.
        installed = new CompletableFuture<>();
        snapshotter.abandon();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    /** The fetch was cancelled: the leader changed, or its log starts earlier than reported. */
    static final class NotWantedException extends IOException {
        private static final long serialVersionUID = 1L;

        NotWantedException() {
            super("nobody waits for it any more");
        }
    }
}
