package io.cairn.etcd.maintenance;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.api.etcd.SnapshotResponse;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.etcd.rpc.EtcdError;
import io.cairn.etcd.rpc.EtcdVersion;
import io.cairn.etcd.rpc.Replies;
import io.cairn.etcd.rpc.Streaming;
import io.cairn.etcd.snapshotfile.BackupSource;
import io.cairn.etcd.snapshotfile.BackupSource.Backup;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Streams backups in etcd's framing: chunks with the remaining byte count, then the SHA-256 of all data. A stalled
 * client blocks only its own stream, until a timeout.
 */
final class SnapshotSender implements Streaming {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotSender.class);

    /** Same as etcd. */
    private static final int CHUNK_BYTES = 32 << 10;

    /** Each pins a snapshot; operators take one backup at a time. */
    private static final int STREAMS_MAX = 4;

    /** A client that reads nothing for this long is dropped, because its snapshot holds disk space. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    private final BackupSource backups;
    private final Replies replies;

    private final ThreadPoolExecutor threads;

    SnapshotSender(BackupSource backups, Replies replies) {
        this.backups = backups;
        this.replies = replies;

        this.threads = new ThreadPoolExecutor(
                0, STREAMS_MAX, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), DaemonThreads.named("cairn-snapshot"));
    }

    void send(StreamObserver<SnapshotResponse> observer) {
        ServerCallStreamObserver<SnapshotResponse> call = (ServerCallStreamObserver<SnapshotResponse>) observer;
        Semaphore ready = new Semaphore(0);
        call.setOnReadyHandler(ready::release);
        call.setOnCancelHandler(ready::release);
        backups.open().whenComplete((backup, error) -> {
            if (error != null) {
                replies.fail(call, error);
                return;
            }
            try {
                threads.execute(() -> send(backup, call, ready));
            } catch (RejectedExecutionException tooMany) {
                backup.close();
                replies.fail(call, threads.isShutdown() ? EtcdError.STOPPED.exception() : tooMany);
            }
        });
    }

    private void send(Backup backup, ServerCallStreamObserver<SnapshotResponse> call, Semaphore ready) {
        try (backup) {
            MessageDigest sha = MessageDigest.getInstance("SHA-256");
            long remaining = backup.bytes(
                    () -> !call.isCancelled() && !Thread.currentThread().isInterrupted());
            for (byte[] chunk = backup.next(CHUNK_BYTES); chunk.length > 0; chunk = backup.next(CHUNK_BYTES)) {
                if (!awaitReady(call, ready)) {
                    return;
                }
                sha.update(chunk);
                remaining -= chunk.length;
                call.onNext(response(remaining, UnsafeByteOperations.unsafeWrap(chunk)));
            }
            call.onNext(response(0, ByteString.copyFrom(sha.digest())));
            call.onCompleted();
        } catch (ClosedByInterruptException | InterruptedIOException | InterruptedException e) {
            Thread.currentThread().interrupt();
            replies.fail(call, EtcdError.STOPPED.exception());
        } catch (IOException e) {
            LOG.error("backup aborted: {}", e.getMessage());
            replies.fail(
                    call,
                    Status.DATA_LOSS
                            .withDescription("cairn: " + e.getMessage() + "; discard this backup")
                            .asRuntimeException());
        } catch (NoSuchAlgorithmException | RuntimeException e) {
            replies.fail(call, e);
        }
    }

    /** False when the client has disconnected. */
    private boolean awaitReady(ServerCallStreamObserver<?> call, Semaphore ready) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        while (!call.isCancelled() && !call.isReady()) {
            if (!ready.tryAcquire(STALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("backup aborted: its client read nothing for {}", STALL_TIMEOUT);
                replies.fail(call, EtcdError.TIMED_OUT.exception());
                return false;
            }
        }
        return !call.isCancelled();
    }

    private static SnapshotResponse response(long remaining, ByteString blob) {
        return SnapshotResponse.newBuilder()
                .setRemainingBytes(remaining)
                .setBlob(blob)
                .setVersion(EtcdVersion.STORAGE)
                .build();
    }

    @Override
    public void endStreams() {
        threads.shutdownNow();
    }
}
