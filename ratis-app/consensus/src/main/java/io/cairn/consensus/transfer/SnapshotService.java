package io.cairn.consensus.transfer;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.snapshot.Blocking;
import io.cairn.consensus.snapshot.SnapshotRequests;
import io.cairn.protocol.ChunkRequest;
import io.cairn.protocol.ChunkResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.protocol.SnapshotRequest;
import io.cairn.protocol.SnapshotResponse;
import io.cairn.store.model.EntryId;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import io.cairn.store.snapshot.SnapshotStore.Pin;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends this peer's newest snapshot to peers that need it. Its scheduler reads files and owns the pins that keep
 * snapshots from being deleted during a transfer.
 */
final class SnapshotService implements AutoCloseable {
    private record SentFile(long receiver, String name) {}

    private static final class InUse {
        private final Pin pin;
        private final ByteString manifest;
        /** The files whose last chunk has been sent to a receiver. */
        private final Set<SentFile> sent = new HashSet<>();

        private long lastUseNanos;

        private InUse(Pin pin) {
            this.pin = pin;
            this.manifest =
                    UnsafeByteOperations.unsafeWrap(pin.snapshot().manifest().encode());
        }

        ByteString manifestFrom(long offset) {
            int start = (int) Math.max(0, Math.min(offset, manifest.size()));
            return manifest.substring(start, Math.min(manifest.size(), start + TransferLimits.MANIFEST_PART_BYTES));
        }
    }

    private final Source source;

    private final OutgoingTransfers outgoing;
    private final SnapshotRequests listener;
    private final Clock clock;
    private final Scheduler scheduler;
    private final RateLimit rateLimit;
    private final Map<EntryId, InUse> inUse = new HashMap<>();

    /**
     * The local, sending peer.
     *
     * @param term the peer's Raft term
     * @param bytesPerSecond rate limit across all receivers; 0 for unlimited
     * @param sources the IDs of this peer and of the members that its data was copied from; see
     *     {@link io.cairn.consensus.directory.CopySources#sources}
     * @param withheld whether the peer's data must not be copied at present
     */
    record Source(
            String name,
            SnapshotStore snapshots,
            LongSupplier term,
            long bytesPerSecond,
            Supplier<Set<Long>> sources,
            BooleanSupplier withheld) {}

    SnapshotService(
            Source source, OutgoingTransfers outgoing, SnapshotRequests listener, Clock clock, Scheduler scheduler) {
        this.source = source;

        this.outgoing = outgoing;
        this.listener = listener;
        this.clock = clock;
        this.scheduler = scheduler;
        this.rateLimit = new RateLimit(source.bytesPerSecond(), clock.nanoTime());
        scheduler.every(TransferLimits.PIN_IDLE_MAX.dividedBy(4), this::unpinIdle);
    }

    void register(PeerService service) {
        service.serve(
                CallCase.SNAPSHOT,
                request -> refresh(request.getSnapshot())
                        .thenCompose(refreshed -> Blocking.submit(scheduler, () -> manifest(request))));
        service.serve(
                CallCase.CHUNK,
                request ->
                        Blocking.submit(scheduler, () -> paced(chunk(request))).thenCompose(Function.identity()));
    }

    /**
     * Requests a new snapshot if the newest one is too old to send. Completes when the snapshot is ready, or after a
     * timeout.
     */
    private CompletableFuture<?> refresh(SnapshotRequest request) {
        CompletableFuture<Void> refreshed = new CompletableFuture<>();
        if (source.withheld().getAsBoolean() || resumed(request) != null) {
            refreshed.complete(null);
            return refreshed;
        }
        Future<?> timeout = scheduler.schedule(TransferLimits.NEW_SNAPSHOT_TIMEOUT, () -> refreshed.complete(null));
        listener.wanted(request.getMinIndex()).whenComplete((taken, failure) -> {
            timeout.cancel(false);
            refreshed.complete(null);
        });
        return refreshed;
    }

    /** Completes when the rate limit allows the chunk to be sent. */
    private CompletableFuture<PeerResponse.Builder> paced(ChunkResponse chunk) {
        long delay = rateLimit.delayNanos(chunk.getData().size(), clock.nanoTime());
        PeerResponse.Builder response = PeerResponse.newBuilder().setChunk(chunk);
        return delay == 0
                ? CompletableFuture.completedFuture(response)
                : CompletableFuture.supplyAsync(
                        () -> response, task -> scheduler.schedule(Duration.ofNanos(delay), task));
    }

    private PeerResponse.Builder manifest(PeerRequest request) {
        if (source.withheld().getAsBoolean()) {
            throw new PeerRefusalException(
                    Refusal.Reason.NOT_LEADER, "only the leader sends snapshots until the divergence is resolved");
        }
        SnapshotRequest wanted = request.getSnapshot();
        Snapshot resumed = resumed(wanted);
        Snapshot offered = resumed == null ? source.snapshots().newest() : resumed;
        if (offered == null || offered.lastIncluded().index() < wanted.getMinIndex()) {
            throw new PeerRefusalException(Refusal.Reason.NOT_FOUND, "no snapshot at the requested index yet");
        }
        // Read the term after choosing the snapshot, so that nothing in it is from a later term.
        if (wanted.getRaftTerm() != 0 && wanted.getRaftTerm() < source.term().getAsLong()) {
            throw new PeerRefusalException(Refusal.Reason.WRONG_TERM, "in a later term than the receiver");
        }
        InUse use = use(offered);
        outgoing.begun(
                request.getSender(), wanted.getName(), offered.lastIncluded(), offered.bytes(), wanted.getMinIndex());
        return PeerResponse.newBuilder()
                .setSnapshot(SnapshotResponse.newBuilder()
                        .setTerm(offered.lastIncluded().term())
                        .setIndex(offered.lastIncluded().index())
                        .setName(source.name())
                        .addAllSources(source.sources().get())
                        .setManifest(use.manifestFrom(0))
                        .setManifestBytes(use.manifest.size()));
    }

    /**
     * Returns the snapshot whose transfer the receiver wants to resume. Returns null if that snapshot no longer exists,
     * or if it is older than the minimum index in the request.
     */
    private @Nullable Snapshot resumed(SnapshotRequest request) {
        EntryId part = new EntryId(request.getResumeTerm(), request.getResumeIndex());
        for (Snapshot snapshot : source.snapshots().list()) {
            if (snapshot.lastIncluded().equals(part) && part.index() >= request.getMinIndex()) {
                return snapshot;
            }
        }
        return null;
    }

    private InUse use(Snapshot snapshot) {
        InUse use = inUse.get(snapshot.lastIncluded());
        if (use == null) {
            Pin pin = source.snapshots().pin(snapshot);
            if (pin == null) {
                throw new PeerRefusalException(Refusal.Reason.NOT_FOUND, "the snapshot is being deleted");
            }
            use = new InUse(pin);
            inUse.put(snapshot.lastIncluded(), use);
        }
        use.lastUseNanos = clock.nanoTime();
        return use;
    }

    private ChunkResponse chunk(PeerRequest call) throws IOException {
        ChunkRequest request = call.getChunk();
        InUse use = inUse.get(new EntryId(request.getTerm(), request.getIndex()));
        if (use == null) {
            throw new PeerRefusalException(Refusal.Reason.NOT_FOUND, "the snapshot is no longer available");
        }
        use.lastUseNanos = clock.nanoTime();
        if (request.getFile().isEmpty()) {
            return ChunkResponse.newBuilder()
                    .setData(use.manifestFrom(request.getOffset()))
                    .build();
        }
        SentFile file = new SentFile(call.getSender(), request.getFile());
        if (request.getOffset() == 0 && use.sent.remove(file)) {
            verify(use, file.name());
        }
        int length = Math.min(request.getLength(), rateLimit.chunkBytes());
        byte[] data = read(use, request, length);
        if (request.getOffset() + data.length
                == Objects.requireNonNull(use.pin.snapshot().manifest().file(file.name()))
                        .size()) {
            use.sent.add(file);
        }
        outgoing.chunkSent(call.getSender(), use.pin.snapshot().bytes(), request, data.length);
        return ChunkResponse.newBuilder()
                .setData(UnsafeByteOperations.unsafeWrap(data))
                .setCrc32C(ChunkChecksum.of(ByteBuffer.wrap(data)))
                .build();
    }

    private byte[] read(InUse use, ChunkRequest request, int length) throws IOException {
        try {
            return source.snapshots().read(use.pin.snapshot(), request.getFile(), request.getOffset(), length);
        } catch (CorruptSnapshotException e) {
            throw withdraw(use, e);
        } catch (IllegalArgumentException notInSnapshot) {
            throw new PeerRefusalException(Refusal.Reason.INVALID, String.valueOf(notInSnapshot.getMessage()));
        }
    }

    /**
     * Verifies a file that a receiver has requested a second time. The receiver compares each file with the manifest
     * and requests it again if it does not match. Only then does the sender need to check whether its own copy is
     * corrupt.
     */
    private void verify(InUse use, String file) throws IOException {
        try {
            SnapshotStore.verify(use.pin.snapshot(), file);
        } catch (CorruptSnapshotException e) {
            throw withdraw(use, e);
        }
    }

    private CorruptSnapshotException withdraw(InUse use, CorruptSnapshotException corruption) {
        Snapshot snapshot = use.pin.snapshot();
        inUse.remove(snapshot.lastIncluded());
        use.pin.close();
        listener.corruptionFound(snapshot, corruption);
        return corruption;
    }

    private void unpinIdle() {
        long now = clock.nanoTime();
        for (Iterator<InUse> all = inUse.values().iterator(); all.hasNext(); ) {
            InUse use = all.next();
            Duration idleMax = TransferLimits.extended(
                    TransferLimits.PIN_IDLE_MAX, use.pin.snapshot().bytes());
            if (now - use.lastUseNanos > idleMax.toNanos()) {
                use.pin.close();
                all.remove();
            }
        }
    }

    @Override
    public void close() {
        scheduler.close();
    }

    /** Limits the bytes sent per second across all receivers. Not thread-safe. */
    static final class RateLimit {
        private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);

        private final long bytesPerSecond;
        private long freeAt;

        /** @param bytesPerSecond the rate limit; 0 for unlimited */
        RateLimit(long bytesPerSecond, long nanos) {
            this.bytesPerSecond = bytesPerSecond;
            this.freeAt = nanos;
        }

        /** Returns the maximum chunk size, chosen so that no receiver waits for long. */
        int chunkBytes() {
            long most = bytesPerSecond == 0 ? Long.MAX_VALUE : bytesPerSecond / TransferLimits.CHUNKS_PER_SECOND_MIN;
            return (int) Math.max(1, Math.min(TransferLimits.CHUNK_BYTES, most));
        }

        /** Reserves the bytes and returns how long to wait before sending them. */
        long delayNanos(int bytes, long nanos) {
            if (bytesPerSecond == 0) {
                return 0;
            }
            // Unused capacity does not accumulate.
            freeAt = Math.max(0, freeAt - nanos) + nanos + (long) (bytes * NANOS_PER_SECOND / bytesPerSecond);
            return freeAt - nanos;
        }
    }
}
