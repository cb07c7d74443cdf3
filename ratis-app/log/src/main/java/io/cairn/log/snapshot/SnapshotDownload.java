package io.cairn.log.snapshot;

import io.cairn.log.peer.PeerCalls;
import io.cairn.log.proto.HelloRequest;
import io.cairn.log.proto.HelloResponse;
import io.cairn.log.proto.InitialMember;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.snapshot.SpaceCheck.NoSpaceException;
import io.cairn.statemachine.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches a snapshot for a peer that cannot start without one. Any peer in the cluster will do, not only the leader,
 * because committed state is the same everywhere. Blocks.
 */
public final class SnapshotDownload {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotDownload.class);
    private static final Duration HELLO_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration ASK_INTERVAL = Duration.ofMillis(500);
    private static final Duration LOG_INTERVAL = Duration.ofSeconds(10);

    /** The others may be starting too, and take a snapshot only when one is due. */
    private static final Duration FOUND_TIMEOUT = Duration.ofMinutes(2);

    private final PeerCalls calls;
    private final List<String> addresses;
    private final InitialMember me;
    private final long clusterId;
    private final String token;
    private final SpaceCheck room;

    /**
     * @param calls bound to this peer's id and cluster
     * @param addresses host:port of the other peers
     * @param room disk bytes currently available for a transfer
     */
    public SnapshotDownload(
            PeerCalls calls,
            List<String> addresses,
            InitialMember me,
            long clusterId,
            String token,
            LongSupplier room) {
        this.room = new SpaceCheck(room);
        this.calls = calls;
        this.addresses = List.copyOf(addresses);
        this.me = me;
        this.clusterId = clusterId;
        this.token = token;
    }

    /**
     * @param minIndex the minimum snapshot index
     * @param directory destination of the verified snapshot
     * @throws IOException if no peer supplied one in time, or disk space is insufficient
     */
    public void fetch(long minIndex, SnapshotStore lenders, Path directory) throws IOException {
        SnapshotReceiver receiver = new SnapshotReceiver(directory, me.getName(), lenders::lendTo, () -> 0);
        long start = System.nanoTime();
        long nextSay = start;
        while (System.nanoTime() - start < FOUND_TIMEOUT.toNanos()) {
            for (String address : addresses) {
                if (fetchFrom(address, receiver, minIndex)) {
                    return;
                }
            }
            if (System.nanoTime() - nextSay >= 0) {
                LOG.info("waiting for a peer that has a snapshot at {} or later, at {}", minIndex, addresses);
                nextSay = System.nanoTime() + LOG_INTERVAL.toNanos();
            }
            pause();
        }
        throw new IOException("no peer at " + addresses + " gave a snapshot at " + minIndex + " or later within "
                + FOUND_TIMEOUT.toSeconds() + " s");
    }

    private boolean fetchFrom(String address, SnapshotReceiver receiver, long minIndex) throws IOException {
        HelloResponse hello = ask(address);
        if (hello == null || hello.getClusterId() != clusterId) {
            return false;
        }
        long id = hello.getMe().getId();
        try {
            SnapshotReceiver.Sender sender =
                    request -> calls.callAt(address, id, request, TransferLimits.CHUNK_TIMEOUT);
            return receiver.fetch(id, sender, minIndex, new Fits()) != null;
        } catch (NoSpaceException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            LOG.warn("no snapshot from {}: {}", hello.getMe().getName(), e.toString());
            return false;
        }
    }

    /** During startup, fails instead of waiting for disk space. */
    private final class Fits implements SnapshotReceiver.Guard {
        @Override
        public void offered(IncomingTransfer offer) {}

        @Override
        public void goesOn(IncomingTransfer receiving) throws IOException {
            room.require(receiving.missing());
        }
    }

    private @Nullable HelloResponse ask(String address) throws IOException {
        HelloRequest hello = HelloRequest.newBuilder().setMe(me).setToken(token).build();
        try {
            return calls.introduce(address, PeerRequest.newBuilder().setHello(hello), HELLO_TIMEOUT)
                    .get(2 * HELLO_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .getHello();
        } catch (ExecutionException | CompletionException | TimeoutException e) {
            LOG.debug("no answer from {}", address, e);
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    private static void pause() throws IOException {
        try {
            TimeUnit.NANOSECONDS.sleep(ASK_INTERVAL.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }
}
