package io.cairn.consensus.transfer;

import io.cairn.common.concurrent.Backoff;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.LogInterval;
import io.cairn.consensus.directory.CopySources;
import io.cairn.consensus.peer.HelloClient;
import io.cairn.consensus.snapshot.Blocking;
import io.cairn.consensus.transfer.SpaceCheck.NoSpaceException;
import io.cairn.protocol.HelloResponse;
import io.cairn.store.model.UnsupportedRocksDbException;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a snapshot for a peer that cannot start without one. Any peer in the cluster can send it, not only the
 * leader, because committed state is the same everywhere. Blocks.
 */
public final class SnapshotDownload {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownload.class);
    private static final Duration RETRY_DELAY_MAX = Duration.ofMillis(500);

    /**
     * How long to look for a snapshot. The other peers may be starting too, and take a snapshot only when one is due.
     */
    private static final Duration SEARCH_TIMEOUT = Duration.ofMinutes(2);

    private final HelloClient hello;
    private final List<String> addresses;
    private final CopySources copySources;
    private final SpaceCheck space;
    private final BlockCheck blocks;
    private final Clock clock;

    /**
     * @param hello a client bound to this peer's id and cluster
     * @param addresses host:port of the other peers
     * @param freeBytes disk bytes currently available for a transfer
     */
    public SnapshotDownload(
            HelloClient hello, List<String> addresses, CopySources copySources, LongSupplier freeBytes, Clock clock) {
        this(hello, addresses, copySources, freeBytes, BlockCheck.STORE, clock);
    }

    SnapshotDownload(
            HelloClient hello,
            List<String> addresses,
            CopySources copySources,
            LongSupplier freeBytes,
            BlockCheck blocks,
            Clock clock) {
        this.blocks = blocks;
        this.copySources = copySources;
        this.space = new SpaceCheck(freeBytes, clock);
        this.clock = clock;
        this.hello = hello;
        this.addresses = List.copyOf(addresses);
    }

    /**
     * Fetches and verifies a snapshot.
     *
     * @param minIndex the minimum snapshot index
     * @param sources a filter for the ids of the peers that may send the snapshot
     * @param directory destination of the verified snapshot
     * @throws UnsupportedRocksDbException if the snapshot is too new for this process' RocksDB
     * @throws IOException if no peer supplied a snapshot in time, or disk space is insufficient
     */
    public void fetch(long minIndex, LongPredicate sources, SnapshotStore local, Path directory) throws IOException {
        if (addresses.isEmpty()) {
            throw new IOException("this peer knows of no other peer to fetch a snapshot from");
        }
        SnapshotReceiver receiver = new SnapshotReceiver(
                directory, hello.self().getName(), local, copySources, blocks, () -> 0, Long.MAX_VALUE, clock);
        long start = clock.nanoTime();
        LogInterval logInterval = LogInterval.immediate(clock);
        Backoff backoff = new Backoff(RETRY_DELAY_MAX);

        while (clock.nanoTime() - start < SEARCH_TIMEOUT.toNanos()) {
            for (String address : addresses) {
                if (fetchFrom(address, sources, receiver, minIndex)) {
                    return;
                }
            }
            if (logInterval.tryAcquire()) {
                LOG.info("waiting for a peer that has a snapshot at {} or later, at {}", minIndex, addresses);
            }
            Blocking.sleep(clock, backoff.next());
        }
        throw new IOException("no peer at " + addresses + " sent a snapshot at " + minIndex + " or later within "
                + SEARCH_TIMEOUT.toSeconds() + " s");
    }

    private boolean fetchFrom(String address, LongPredicate sources, SnapshotReceiver receiver, long minIndex)
            throws IOException {
        HelloResponse peer = hello.tryCall(address);
        if (peer == null
                || peer.getClusterId() != hello.calls().clusterId()
                || !sources.test(peer.getMe().getId())) {
            return false;
        }
        long id = peer.getMe().getId();
        try {
            SnapshotReceiver.Sender sender =
                    request -> hello.calls().callAt(address, id, request, TransferLimits.CHUNK_TIMEOUT);
            // During startup, the fetch fails instead of waiting for disk space.
            return receiver.fetch(id, sender, minIndex, receiving -> space.require(receiving.missing())) != null;
        } catch (NoSpaceException | UnsupportedRocksDbException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            LOG.warn("no snapshot from {}: {}", peer.getMe().getName(), e.toString());
            return false;
        }
    }
}
