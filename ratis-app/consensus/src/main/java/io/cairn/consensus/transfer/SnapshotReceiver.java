package io.cairn.consensus.transfer;

import com.google.protobuf.ByteString;
import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.LogInterval;
import io.cairn.common.concurrent.TaskGroup;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.consensus.TransferStatus;
import io.cairn.consensus.directory.CopySources;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.snapshot.Blocking;
import io.cairn.protocol.ChunkRequest;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.protocol.SnapshotRequest;
import io.cairn.protocol.SnapshotResponse;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.FaultException;
import io.cairn.store.snapshot.IncomingSnapshot;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives a snapshot into a dedicated directory, and verifies each file while the next ones arrive. Reuses local data
 * and resumes interrupted transfers. It runs one transfer at a time. The status accessors are thread-safe.
 */
final class SnapshotReceiver {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotReceiver.class);

    private final Path directory;
    private final String name;
    private final SnapshotStore local;
    private final CopySources copySources;
    private final BlockCheck blocks;
    private final Clock clock;
    private final LongSupplier raftTerm;
    private final long rereadBytesMax;

    /** The files in the directory that an earlier attempt has verified. */
    private final Set<FileSum> intact = ConcurrentHashMap.newKeySet();

    private final AtomicLong fetchedBytes = new AtomicLong();
    private final AtomicLong reusedBytes = new AtomicLong();
    private volatile @Nullable IncomingTransfer receiving;

    /** The buffer for chunks, or null before the first transfer. */
    private @Nullable ByteBuffer buffer;

    /** The last snapshot of each sender that had a corrupt block, so that it is not fetched repeatedly. */
    private final Map<Long, Manifest> rejected = new HashMap<>();

    /** The file of each sender that last had a corrupt block. The sender's later snapshots link to the same file. */
    private final Map<Long, FileSum> corruptFiles = new ConcurrentHashMap<>();

    /** The sender's snapshot matches its manifest, but was taken of a table that was already corrupt. */
    static final class BadBlockException extends IOException {
        private static final long serialVersionUID = 1L;

        BadBlockException(String sender, @Nullable String detail) {
            super("the data of " + sender + " is corrupt (" + detail
                    + "); run `cairn check` to find and repair the corruption");
        }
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

        /** Called before the first byte (once reusable data is known), about once per second, and on completion. */
        void progressed(IncomingTransfer receiving) throws IOException;
    }

    /**
     * @param directory a dedicated directory on the store's file system
     * @param name this peer's name
     * @param local snapshots whose files need not be fetched
     * @param raftTerm the local term. No snapshot from a later term is received, unless the local term is 0.
     * @param rereadBytesMax the largest snapshot whose files are read although a local snapshot has them. For a larger one,
     *     that is left to the full check that follows each transfer.
     */
    SnapshotReceiver(
            Path directory,
            String name,
            SnapshotStore local,
            CopySources copySources,
            BlockCheck blocks,
            LongSupplier raftTerm,
            long rereadBytesMax,
            Clock clock) {
        this.rereadBytesMax = rereadBytesMax;
        this.directory = directory;
        this.name = name;
        this.local = local;
        this.blocks = blocks;
        this.copySources = copySources;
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
            offer = await(sender.call(PeerRequest.newBuilder().setSnapshot(wanted(minIndex))))
                    .getSnapshot();
        } catch (PeerRefusalException refusal) {
            if (refusal.reason() == Refusal.Reason.NOT_FOUND) {
                return null;
            }
            throw refusal;
        }
        Manifest manifest = Manifest.decode(manifest(offer, sender).toByteArray());
        EntryId lastIncluded = EntryId.lastOf(manifest.info());
        if (!lastIncluded.equals(new EntryId(offer.getTerm(), offer.getIndex())) || lastIncluded.index() < minIndex) {
            throw new IOException("the offered snapshot " + lastIncluded + " does not match the request");
        }
        if (manifest.equals(rejected.get(peer))
                || manifest.files().stream().anyMatch(file -> file.equals(corruptFiles.get(peer)))) {
            throw new BadBlockException(offer.getName(), "it offers the same snapshot again");
        }
        guard.offered(new IncomingTransfer(
                peer,
                offer.getName(),
                lastIncluded,
                manifest.bytes(),
                0,
                () -> 0,
                new TransferRate(clock.nanoTime(), 0)));
        copySources.copying(lastIncluded.index(), offer.getSourcesList());
        ExecutorService verifiers =
                Executors.newFixedThreadPool(TransferLimits.VERIFIER_THREADS, DaemonThreads.named("snapshot-verifier"));
        try (IncomingSnapshot incoming = IncomingSnapshot.begin(
                directory, manifest, file -> verifyBlocks(peer, manifest, file), new TaskGroup(verifiers), intact)) {
            IncomingTransfer begun = begin(peer, offer.getName(), lastIncluded, incoming);
            guard.progressed(begun);
            receiving = begun;
            receiveIntact(begun, sender, incoming, guard);
            blocks.verifyStructure(directory.resolve(Manifest.FILES));
            incoming.finish();
            intact.clear();
            guard.progressed(begun);
        } catch (FaultException corruption) {
            throw reject(peer, offer.getName(), manifest, corruption);
        } finally {
            verifiers.shutdown();
            receiving = null;
        }
        LOG.info("fetched and verified the snapshot {}", lastIncluded);
        return lastIncluded;
    }

    /** Fetches the part of a long manifest that the offer had no room for. */
    private static ByteString manifest(SnapshotResponse offer, Sender sender) throws IOException {
        ByteString manifest = offer.getManifest();
        while (manifest.size() < Math.min(offer.getManifestBytes(), Manifest.MAX_BYTES)) {
            ChunkRequest.Builder rest = ChunkRequest.newBuilder()
                    .setTerm(offer.getTerm())
                    .setIndex(offer.getIndex())
                    .setOffset(manifest.size());
            ByteString part = await(sender.call(PeerRequest.newBuilder().setChunk(rest)))
                    .getChunk()
                    .getData();
            if (part.isEmpty()) {
                throw new IOException("the sender has cut the manifest short");
            }
            manifest = manifest.concat(part);
        }
        return manifest;
    }

    private void verifyBlocks(long peer, Manifest manifest, Path file) throws IOException {
        try {
            blocks.verifyFile(file);
        } catch (FaultException corruption) {
            corruptFiles.put(
                    peer,
                    Objects.requireNonNull(manifest.file(file.getFileName().toString())));
            throw corruption;
        }
    }

    private BadBlockException reject(long peer, String peerName, Manifest manifest, FaultException corruption)
            throws IOException {
        DurableFiles.delete(directory);
        rejected.put(peer, manifest);
        BadBlockException bad = new BadBlockException(peerName, corruption.getMessage());
        LOG.error("discarding the fetched snapshot: {}", bad.getMessage());
        return bad;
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
            local.linkExistingFiles(incoming, incoming.bytesTotal() > rereadBytesMax);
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
                incoming::bytesReceived,
                new TransferRate(clock.nanoTime(), done(incoming)));
    }

    /** Fetches corrupt files a second time from the same sender, which makes that sender check its own copies. */
    private void receiveIntact(IncomingTransfer from, Sender sender, IncomingSnapshot incoming, Guard guard)
            throws IOException {
        try {
            receive(from, sender, incoming, guard);
        } catch (CorruptSnapshotException corrupt) {
            LOG.warn("fetching a file of the snapshot again: {}", corrupt.getMessage());
            receive(from, sender, incoming, guard);
        }
    }

    private void receive(IncomingTransfer from, Sender sender, IncomingSnapshot incoming, Guard guard)
            throws IOException {
        if (buffer == null) {
            buffer = ByteBuffer.allocateDirect(TransferLimits.CHUNK_BYTES);
        }
        ChunkPipeline chunks = new ChunkPipeline(from, incoming, sender, buffer, clock);
        Reporter reporter = new Reporter(from, incoming, guard);
        for (int length = chunks.receiveNext(); length > 0; length = chunks.receiveNext()) {
            fetchedBytes.addAndGet(length);
            reporter.update();
        }
        while (!incoming.awaitVerified(TransferLimits.HOLD_RENEW_INTERVAL)) {
            reporter.update();
        }
    }

    /**
     * Returns the progress in bytes. A byte counts half when it has arrived and half when it is verified, so that the
     * estimate of the remaining time covers both steps.
     */
    private static long done(IncomingSnapshot incoming) {
        return (incoming.bytesReceived() + incoming.bytesVerified()) / 2;
    }

    /** Reports the progress of a transfer to its status, its guard and the log. */
    private final class Reporter {
        private final IncomingTransfer transfer;
        private final IncomingSnapshot incoming;
        private final Guard guard;
        private long nextCheck = clock.nanoTime() + TransferLimits.HOLD_RENEW_INTERVAL.toNanos();
        private final LogInterval logInterval = LogInterval.delayed(clock);

        Reporter(IncomingTransfer transfer, IncomingSnapshot incoming, Guard guard) {
            this.transfer = transfer;
            this.incoming = incoming;
            this.guard = guard;
        }

        void update() throws IOException {
            long now = clock.nanoTime();
            transfer.progress().at(now, done(incoming));
            if (now - nextCheck >= 0) {
                guard.progressed(transfer);
                nextCheck = now + TransferLimits.HOLD_RENEW_INTERVAL.toNanos();
            }
            if (logInterval.tryAcquire()) {
                LOG.info(
                        "fetching the snapshot {}: {}",
                        transfer.lastIncluded(),
                        transfer.status(now).progress());
            }
        }
    }

    static PeerResponse await(CompletableFuture<PeerResponse> response) throws IOException {
        return Blocking.get(response, TransferLimits.CHUNK_TIMEOUT.multipliedBy(2), "request to the sender failed");
    }

    /** Returns the transfer in progress, or null. */
    @Nullable
    TransferStatus transfer() {
        IncomingTransfer current = receiving;
        return current == null ? null : current.status(clock.nanoTime());
    }

    /** Returns the bytes fetched, including failed transfers. */
    long fetchedBytes() {
        return fetchedBytes.get();
    }

    /** Returns the bytes reused from local files. */
    long reusedBytes() {
        return reusedBytes.get();
    }
}
