package io.cairn.consensus.transfer;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.snapshot.IncomingFiles.Missing;
import io.cairn.protocol.ChunkRequest;
import io.cairn.protocol.ChunkResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.snapshot.IncomingSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/** Keeps a {@link TransferWindow} of chunk requests in flight, and writes the responses in order. Not thread-safe. */
final class ChunkPipeline {
    /**
     * The maximum number of requests in flight. It matters only for small files, and is far below the limit of a
     * connection.
     */
    private static final int REQUESTS_MAX = 64;

    private record Request(Missing chunk, long sentNanos, CompletableFuture<PeerResponse> response) {}

    private final IncomingTransfer transfer;
    private final IncomingSnapshot incoming;
    private final SnapshotReceiver.Sender sender;
    private final Clock clock;
    private final TransferWindow window = new TransferWindow();
    private final Deque<Request> inFlight = new ArrayDeque<>();

    /**
     * The direct buffer for the current chunk. The checksums and the write all need the chunk in native memory, so it
     * is copied there once.
     */
    private final ByteBuffer buffer;

    private int bytesInFlight;

    /** @param buffer a direct buffer for the largest chunk */
    ChunkPipeline(
            IncomingTransfer transfer,
            IncomingSnapshot incoming,
            SnapshotReceiver.Sender sender,
            ByteBuffer buffer,
            Clock clock) {
        this.transfer = transfer;
        this.incoming = incoming;
        this.sender = sender;
        this.buffer = buffer;
        this.clock = clock;
    }

    /** Receives and writes the next chunk, and returns its length, or 0 if nothing is missing. Blocks. */
    int receiveNext() throws IOException {
        fillWindow();
        Request oldest = inFlight.poll();
        if (oldest == null) {
            return 0;
        }
        Missing chunk = oldest.chunk();
        ByteBuffer data =
                contents(chunk, SnapshotReceiver.await(oldest.response()).getChunk());
        int length = data.remaining();
        bytesInFlight -= chunk.length();
        window.received(length, Duration.ofNanos(clock.nanoTime() - oldest.sentNanos()));
        if (length < chunk.length()) {
            // This chunk is shorter than requested, so the later responses do not continue where it ends. Their data is
            // requested again.
            window.limitChunks(length);
            inFlight.clear();
            bytesInFlight = 0;
        }
        incoming.write(chunk.file(), chunk.offset(), data);
        return length;
    }

    private void fillWindow() {
        while (bytesInFlight < window.bytes() && inFlight.size() < REQUESTS_MAX) {
            Missing chunk = incoming.nextMissing(bytesInFlight, window.chunkBytes());
            if (chunk == null) {
                return;
            }
            inFlight.add(new Request(chunk, clock.nanoTime(), sender.call(request(chunk))));
            bytesInFlight += chunk.length();
        }
    }

    private PeerRequest.Builder request(Missing chunk) {
        return PeerRequest.newBuilder()
                .setChunk(ChunkRequest.newBuilder()
                        .setTerm(transfer.lastIncluded().term())
                        .setIndex(transfer.lastIncluded().index())
                        .setFile(chunk.file())
                        .setOffset(chunk.offset())
                        .setLength(chunk.length())
                        .setReceived(incoming.bytesReceived() + bytesInFlight)
                        .setReused(transfer.reused()));
    }

    private ByteBuffer contents(Missing chunk, ChunkResponse response) throws IOException {
        int length = response.getData().size();
        if (length > 0 && length <= chunk.length()) {
            response.getData().copyTo(buffer.clear());
            if (ChunkChecksum.of(buffer.flip()) == response.getCrc32C()) {
                return buffer.rewind();
            }
        }
        throw new IOException(chunk.file() + " at " + chunk.offset() + ": corrupted in transit");
    }
}
