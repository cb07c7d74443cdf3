package io.cairn.server.etcd.maintenance;

import static io.cairn.server.rpc.TestServer.error;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.admin.Role;
import io.cairn.api.etcd.MaintenanceGrpc;
import io.cairn.api.etcd.SnapshotRequest;
import io.cairn.api.etcd.SnapshotResponse;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.etcd.snapshotfile.BackupSource.Backup;
import io.cairn.server.rpc.FakePeer;
import io.cairn.server.rpc.TestServer;
import io.cairn.testkit.Await;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SnapshotSenderIT {
    private static final int BLOCK = 512;

    private final TestServer server = new TestServer();
    private final FakePeer peer = server.peer;

    @AfterEach
    void stop() {
        server.close();
    }

    /** A backup that consists of random blocks, and that can fail at a given offset. */
    private static final class Noise implements Backup {
        private final long bytes;
        private final long breaksAt;
        private final Random random = new Random(5);
        private volatile long at;
        private volatile boolean closed;
        /** If set, the backup blocks before its first byte for as long as the client waits. */
        private volatile boolean isLong;

        Noise(int blocks, long breaksAt) {
            this.bytes = (long) blocks * BLOCK;
            this.breaksAt = breaksAt;
        }

        @Override
        public long bytes(BooleanSupplier wanted) throws InterruptedIOException {
            while (isLong && wanted.getAsBoolean()) {
                Thread.onSpinWait();
            }
            return bytes;
        }

        @Override
        public byte[] next(int atMost) throws IOException {
            if (at >= breaksAt) {
                throw new IOException("x.sst is corrupt");
            }
            byte[] next = new byte[(int) Math.min(atMost, bytes - at)];
            random.nextBytes(next);
            at += next.length;
            return next;
        }

        @Override
        public void close() {
            closed = true;
        }
    }

    private Noise offer(int blocks, long breaksAt) {
        Noise noise = new Noise(blocks, breaksAt);
        peer.backup = CompletableFuture.completedFuture(noise);
        return noise;
    }

    private static void awaitClosed(Noise noise) {
        Await.until("the backup is closed", () -> noise.closed);
    }

    @Test
    void shouldSendWhatEtcdctlCanCheck() throws Exception {
        Noise noise = offer(1001, Long.MAX_VALUE);
        List<SnapshotResponse> all = new ArrayList<>();
        server.maintenance().snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(all::add);
        MessageDigest sha = MessageDigest.getInstance("SHA-256");
        ByteArrayOutputStream file = new ByteArrayOutputStream();
        long remaining = noise.bytes;
        for (SnapshotResponse chunk : all.subList(0, all.size() - 1)) {
            assertTrue(chunk.getBlob().size() <= 32 << 10);
            remaining -= chunk.getBlob().size();
            assertEquals(remaining, chunk.getRemainingBytes());
            assertEquals("3.7.0", chunk.getVersion());
            assertFalse(chunk.hasHeader());
            sha.update(chunk.getBlob().toByteArray());
            file.writeBytes(chunk.getBlob().toByteArray());
        }
        assertEquals(0, remaining);
        SnapshotResponse last = all.get(all.size() - 1);
        assertEquals(0, last.getRemainingBytes());
        assertArrayEquals(sha.digest(), last.getBlob().toByteArray());
        file.writeBytes(last.getBlob().toByteArray());
        assertEquals(32, file.size() % BLOCK);
        awaitClosed(noise);
    }

    @Test
    void shouldServeLearners() {
        peer.role = Role.LISTENER;
        offer(1, Long.MAX_VALUE);
        List<SnapshotResponse> all = new ArrayList<>();
        server.maintenance().snapshot(SnapshotRequest.getDefaultInstance()).forEachRemaining(all::add);
        assertEquals(2, all.size());
    }

    @Test
    void shouldEndWithoutAChecksumWhenFilesAreCorrupt() throws Exception {
        Noise noise = offer(1000, 100_000);
        Iterator<SnapshotResponse> chunks = server.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
        StatusRuntimeException ended = assertThrows(
                StatusRuntimeException.class,
                () -> chunks.forEachRemaining(p -> assertTrue(p.getRemainingBytes() > 0, "not the last")));
        assertEquals("DATA_LOSS: cairn: x.sst is corrupt; discard this backup", String.valueOf(ended.getMessage()));
        awaitClosed(noise);
    }

    @Test
    void shouldReturnTheReasonWhenNoBackupCanBeMade() {
        peer.backup = CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.STOPPED));
        assertEquals(
                "UNAVAILABLE there is no connection available",
                error(() -> server.maintenance()
                        .snapshot(SnapshotRequest.getDefaultInstance())
                        .hasNext()));
    }

    @Test
    void shouldFailAsUnavailableOnShutdown() throws Exception {
        Noise noise = offer(4 << 20, Long.MAX_VALUE);
        Iterator<SnapshotResponse> chunks = server.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
        chunks.next();
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> server.stop(Duration.ofMinutes(1)));
        StatusRuntimeException ended =
                assertThrows(StatusRuntimeException.class, () -> chunks.forEachRemaining(chunk -> {}));
        assertEquals("UNAVAILABLE: there is no connection available", String.valueOf(ended.getMessage()));
        awaitClosed(noise);
        stopped.get(60, TimeUnit.SECONDS);
    }

    @Test
    void shouldFailAPendingSnapshotAsUnavailableOnShutdown() throws Exception {
        peer.backup = new CompletableFuture<>();
        Iterator<SnapshotResponse> chunks = server.maintenance().snapshot(SnapshotRequest.getDefaultInstance());
        server.maintenanceService.endStreams();
        Noise noise = new Noise(1, Long.MAX_VALUE);
        peer.backup.complete(noise);
        assertEquals("UNAVAILABLE there is no connection available", error(chunks::hasNext));
        awaitClosed(noise);
    }

    /** The file starts streaming only after a full pass over the store. */
    @Test
    void shouldStopReadingWhenTheClientDisconnects() throws Exception {
        Noise noise = offer(1, Long.MAX_VALUE);
        noise.isLong = true;
        error(() -> server.maintenance()
                .withDeadlineAfter(300, TimeUnit.MILLISECONDS)
                .snapshot(SnapshotRequest.getDefaultInstance())
                .hasNext());
        awaitClosed(noise);
    }

    /** If the client reads nothing, the server must not buffer without bound. */
    @Test
    void shouldReadNoFasterThanItsClient() throws Exception {
        Noise noise = offer(4 << 20, Long.MAX_VALUE);
        CompletableFuture<ClientCallStreamObserver<SnapshotRequest>> call = new CompletableFuture<>();
        MaintenanceGrpc.newStub(server.channel)
                .snapshot(
                        SnapshotRequest.getDefaultInstance(),
                        new ClientResponseObserver<SnapshotRequest, SnapshotResponse>() {
                            @Override
                            public void beforeStart(ClientCallStreamObserver<SnapshotRequest> stream) {
                                stream.disableAutoRequestWithInitial(1);
                                call.complete(stream);
                            }

                            @Override
                            public void onNext(SnapshotResponse chunk) {}

                            @Override
                            public void onError(Throwable t) {}

                            @Override
                            public void onCompleted() {}
                        });
        Await.until("the server reads", () -> noise.at > 0);
        long read = Await.stable("the server stops reading", Duration.ofMillis(300), () -> noise.at);
        assertTrue(read > 0 && read < 16 << 20, "read ahead: " + read);
        call.join().cancel("enough", null);
        awaitClosed(noise);
    }
}
