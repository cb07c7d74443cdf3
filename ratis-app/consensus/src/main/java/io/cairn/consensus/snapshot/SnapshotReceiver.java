package io.cairn.consensus.snapshot;

import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.TransferStatus;
import io.cairn.consensus.directory.Provenance;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.protocol.ChunkRequest;
import io.cairn.protocol.ChunkResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.protocol.SnapshotRequest;
import io.cairn.protocol.SnapshotResponse;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.offline.Inspection;
import io.cairn.store.snapshot.IncomingSnapshot;
import io.cairn.store.snapshot.Manifest;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives a snapshot into a dedicated directory, chunk by chunk, and verifies it. Reuses local data and resumes
 * interrupted transfers. One transfer at a time; the status accessors are thread-safe.
 */
final class SnapshotReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);

    private final Path directory;
    private final String name;
    private final SnapshotStore local;
    private final Provenance provenance;
    private final BlockCheck blocks;
    private final Clock clock;
    private final LongSupplier raftTerm;
    private final AtomicLong fetchedBytes = new AtomicLong();
    private final AtomicLong reusedBytes = new AtomicLong();
    private volatile @Nullable IncomingTransfer receiving;

    /** The last snapshot of each sender that had a bad block, so that it is not fetched over and over. */
    private final Map<Long, Manifest> rejected = new HashMap<>();

    /** The sender's snapshot matches its manifest, but was taken of a table that was already damaged. */
    static final class BadBlockException extends IOException {
        private static final long serialVersionUID = 1L;

        BadBlockException(String sender, @Nullable String detail) {
            super("the data of " + sender + " is damaged (" + detail + "); `cairn check` finds and repairs that");
        }
    }

    /** Reads every block of a snapshot's tables; see {@link Inspection#verify(Path, LongConsumer)}. */
    @FunctionalInterface
    interface BlockCheck {
        void verify(Path files, LongConsumer progress) throws IOException;
    }

    /** Sends a call to the peer that has the snapshot. */
    @FunctionalInterface
    interface Sender {
        CompletableFuture<PeerResponse> call(PeerRequest.Builder request);
    }

    /** Decides whether a transfer may start and continue. */
    interface Guard {
        /** Called before anything is changed locally. */
        default void offered(IncomingTransfer offer) throws IOException {}

        /** Called before the first byte (once reusable data is known), about once a second, and on completion. */
        void progressed(IncomingTransfer receiving) throws IOException;
    }

    /**
     * @param directory a dedicated directory on the store's file system
     * @param name this peer's name
     * @param local snapshots whose files need not be fetched
     * @param raftTerm the local term; no snapshot from a later term is received, unless the local term is 0
     */
    SnapshotReceiver(
            Path directory,
            String name,
            SnapshotStore local,
            Provenance provenance,
            BlockCheck blocks,
            LongSupplier raftTerm,
            Clock clock) {
        this.directory = directory;
        this.name = name;
        this.local = local;
        this.blocks = blocks;
        this.provenance = provenance;
        this.clock = clock;
        this.raftTerm = raftTerm;
    }

    /**
     * Fetches the peer's newest snapshot into the directory and verifies it. Blocks.
     *
     * @param peer the sender's id
     * @return the ID of the snapshot's last entry, or null if the peer has no snapshot that is recent enough
     */
    @Nullable
    EntryId fetch(long peer, Sender sender, long minIndex, Guard guard) throws IOException {
        SnapshotResponse offer;
        try {
            offer = call(sender, PeerRequest.newBuilder().setSnapshot(wanted(minIndex)))
                    .getSnapshot();
        } catch (PeerRefusalException refusal) {
            if (refusal.reason() == Refusal.Reason.NOT_FOUND) {
                return null;
            }
            throw refusal;
        }
        Manifest manifest = Manifest.decode(offer.getManifest().toByteArray());
        EntryId lastIncluded = manifest.info().lastEntry();
        if (!lastIncluded.equals(new EntryId(offer.getTerm(), offer.getIndex())) || lastIncluded.index() < minIndex) {
            throw new IOException("the offered snapshot " + lastIncluded + " does not match the request");
        }
        if (manifest.equals(rejected.get(peer))) {
            throw new BadBlockException(offer.getName(), "it offers the same snapshot again");
        }
        guard.offered(new IncomingTransfer(
                peer, offer.getName(), lastIncluded, manifest.bytes(), 0, new Progress(clock.nanoTime(), 0)));
        provenance.copying(lastIncluded.index(), offer.getSourcesList());
        try (IncomingSnapshot incoming = IncomingSnapshot.begin(directory, manifest)) {
            IncomingTransfer begun = begin(peer, offer.getName(), lastIncluded, incoming);
            guard.progressed(begun);
            receiving = begun;
            receive(begun, sender, incoming, guard);
            incoming.finish();
            verifyBlocks(begun, manifest, guard);
            guard.progressed(begun);
        } finally {
            receiving = null;
        }
        LOG.info("fetched and verified the snapshot {}", lastIncluded);
        return lastIncluded;
    }

    private void verifyBlocks(IncomingTransfer from, Manifest manifest, Guard guard) throws IOException {
        try {
            blocks.verify(directory.resolve(Snapshot.FILES), table -> {
                try {
                    guard.progressed(from);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException stopped) {
            throw Objects.requireNonNull(stopped.getCause());
        } catch (FaultException damage) {
            DurableFiles.delete(directory);
            rejected.put(from.peer(), manifest);
            BadBlockException bad = new BadBlockException(from.peerName(), damage.getMessage());
            LOG.error("discarding the fetched snapshot: {}", bad.getMessage());
            throw bad;
        }
    }

    private SnapshotRequest wanted(long minIndex) throws IOException {
        SnapshotRequest.Builder wanted =
                SnapshotRequest.newBuilder().setMinIndex(minIndex).setName(name).setRaftTerm(raftTerm.getAsLong());
        EntryId partial = IncomingSnapshot.partialPosition(directory);
        if (partial != null) {
            wanted.setResumeTerm(partial.term()).setResumeIndex(partial.index());
        }
        return wanted.build();
    }

    private IncomingTransfer begin(long peer, String peerName, EntryId lastIncluded, IncomingSnapshot incoming) {
        long before = incoming.bytesReceived();
        try {
            local.linkExistingFiles(incoming);
        } catch (IOException e) {
            LOG.warn("could not reuse all local files; fetching the rest: {}", e.toString());
        }
        long reused = Math.max(0, incoming.bytesReceived() - before);
        reusedBytes.addAndGet(reused);
        LOG.info(
                "fetching the snapshot {} from {}: {} of {} bytes; {} reused from local snapshots, {} from an earlier"
                        + " transfer",
                lastIncluded,
                peerName,
                incoming.bytesTotal() - incoming.bytesReceived(),
                incoming.bytesTotal(),
                reused,
                before);
        return new IncomingTransfer(
                peer,
                peerName,
                lastIncluded,
                incoming.bytesTotal(),
                reused,
                new Progress(clock.nanoTime(), incoming.bytesReceived()));
    }

    private void receive(IncomingTransfer from, Sender sender, IncomingSnapshot incoming, Guard guard)
            throws IOException {
        long nextReport = clock.nanoTime() + TransferLimits.PROGRESS_INTERVAL.toNanos();
        long nextCheck = clock.nanoTime() + TransferLimits.HOLD_RENEW_INTERVAL.toNanos();
        IncomingSnapshot.Missing missing;
        while ((missing = incoming.nextMissing(TransferLimits.CHUNK_BYTES)) != null) {
            byte[] data = chunk(from, sender, missing);
            incoming.write(missing.file(), missing.offset(), data);
            fetchedBytes.addAndGet(data.length);
            from.progress().at(clock.nanoTime(), incoming.bytesReceived());
            if (clock.nanoTime() - nextCheck > 0) {
                guard.progressed(from);
                nextCheck = clock.nanoTime() + TransferLimits.HOLD_RENEW_INTERVAL.toNanos();
            }
            if (clock.nanoTime() - nextReport > 0) {
                LOG.info(
                        "fetching the snapshot {}: {}",
                        from.lastIncluded(),
                        from.status(clock.nanoTime()).progress());
                nextReport += TransferLimits.PROGRESS_INTERVAL.toNanos();
            }
        }
    }

    private static byte[] chunk(IncomingTransfer from, Sender sender, IncomingSnapshot.Missing missing)
            throws IOException {
        ChunkRequest chunk = ChunkRequest.newBuilder()
                .setTerm(from.lastIncluded().term())
                .setIndex(from.lastIncluded().index())
                .setFile(missing.file())
                .setOffset(missing.offset())
                .setLength(missing.length())
                .setReceived(from.progress().bytes())
                .setReused(from.reused())
                .build();
        ChunkResponse response =
                call(sender, PeerRequest.newBuilder().setChunk(chunk)).getChunk();
        byte[] data = response.getData().toByteArray();
        if (data.length == 0 || data.length > missing.length() || ChunkSum.of(data) != response.getCrc32C()) {
            throw new IOException(missing.file() + " at " + missing.offset() + ": corrupted in transit");
        }
        return data;
    }

    private static PeerResponse call(Sender sender, PeerRequest.Builder request) throws IOException {
        return Blocking.get(
                sender.call(request), TransferLimits.CHUNK_TIMEOUT.multipliedBy(2), "request to the sender failed");
    }

    /** The transfer in progress, or null. */
    @Nullable
    TransferStatus transfer() {
        IncomingTransfer current = receiving;
        return current == null ? null : current.status(clock.nanoTime());
    }

    /** Bytes fetched, including failed transfers. */
    long fetchedBytes() {
        return fetchedBytes.get();
    }

    /** Bytes reused from local files. */
    long reusedBytes() {
        return reusedBytes.get();
    }
}
