package io.cairn.etcd.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.api.admin.BackupFile;
import io.cairn.api.admin.BackupHead;
import io.cairn.api.admin.SaveBackupResponse;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.etcd.rpc.Replies;
import io.cairn.etcd.rpc.Streaming;
import io.cairn.etcd.snapshotfile.BackupSource;
import io.cairn.etcd.snapshotfile.BackupSource.PinnedFiles;
import io.cairn.statemachine.CrashPoint;
import io.cairn.statemachine.backup.BackupState;
import io.cairn.statemachine.snapshot.Manifest.FileSum;
import io.cairn.statemachine.store.StoredState;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Streams the files that a caller lacks. A stalled caller blocks only its own stream, until a timeout. */
final class BackupSender implements Streaming {
    private static final Logger LOG = LoggerFactory.getLogger(BackupSender.class);

    /** Large enough to keep per-message overhead low, small enough to detect a slow reader. */
    private static final int CHUNK_BYTES = 256 << 10;

    /** Each pins a snapshot and a view; operators take one backup at a time. */
    private static final int STREAMS_MAX = 2;

    /** A caller that reads nothing for this long is dropped, because its snapshot holds disk space. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    private static final Status TOO_MANY = Status.RESOURCE_EXHAUSTED.withDescription(
            "cairn: " + STREAMS_MAX + " backups are being saved from this peer");

    private static final Status STOPPING = Status.UNAVAILABLE.withDescription("cairn: this peer is stopping");

    private final BackupSource backups;
    private final Supplier<String> peerName;
    private final Replies replies;
    private final ThreadPoolExecutor threads;

    BackupSender(BackupSource backups, Supplier<String> peerName, Replies replies) {
        this.backups = backups;
        this.peerName = peerName;
        this.replies = replies;
        this.threads = new ThreadPoolExecutor(
                0, STREAMS_MAX, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), DaemonThreads.named("cairn-backup"));
    }

    void send(List<BackupFile> have, StreamObserver<SaveBackupResponse> observer) {
        ServerCallStreamObserver<SaveBackupResponse> call = (ServerCallStreamObserver<SaveBackupResponse>) observer;
        Semaphore ready = new Semaphore(0);
        call.setOnReadyHandler(ready::release);
        call.setOnCancelHandler(ready::release);
        backups.pinFiles().whenComplete((files, error) -> {
            if (error != null) {
                replies.fail(call, error);
                return;
            }
            try {
                threads.execute(() -> send(files, new HashSet<>(have), call, ready));
            } catch (RejectedExecutionException e) {
                files.close();
                replies.fail(
                        call, threads.isShutdown() ? STOPPING.asRuntimeException() : TOO_MANY.asRuntimeException());
            }
        });
    }

    private void send(
            PinnedFiles files,
            Set<BackupFile> have,
            ServerCallStreamObserver<SaveBackupResponse> call,
            Semaphore ready) {
        try (files) {
            CrashPoint.BACKUP_PINNED.reached();
            call.onNext(SaveBackupResponse.newBuilder().setHead(head(files)).build());
            for (FileSum file : files.manifest().files()) {
                if (!have.contains(message(file)) && !send(files, file, call, ready)) {
                    return;
                }
            }
            call.onNext(SaveBackupResponse.newBuilder().setProof(proof(files)).build());
            call.onCompleted();
        } catch (ClosedByInterruptException | InterruptedException e) {
            Thread.currentThread().interrupt();
            replies.fail(call, STOPPING.asRuntimeException());
        } catch (IOException e) {
            LOG.error("backup aborted: {}", e.getMessage());
            replies.fail(
                    call,
                    Status.DATA_LOSS.withDescription("cairn: " + e.getMessage()).asRuntimeException());
        } catch (RuntimeException e) {
            replies.fail(call, e);
        }
    }

    @Override
    public void endStreams() {
        threads.shutdownNow();
    }

    private BackupHead head(PinnedFiles files) {
        BackupHead.Builder head = BackupHead.newBuilder()
                .setManifest(UnsafeByteOperations.unsafeWrap(files.manifest().encode()))
                .setRevision(files.state().revision())
                .setPeer(peerName.get());
        files.manifest().files().forEach(file -> head.addFiles(message(file)));
        return head.build();
    }

    private static BackupFile message(FileSum file) {
        return BackupFile.newBuilder()
                .setName(file.name())
                .setSize(file.size())
                .setCrc32C(file.crc32c())
                .build();
    }

    /** False when the caller has disconnected. */
    private boolean send(
            PinnedFiles files, FileSum file, ServerCallStreamObserver<SaveBackupResponse> call, Semaphore ready)
            throws IOException, InterruptedException {
        CRC32C sum = new CRC32C();
        for (long at = 0; at < file.size(); at += CHUNK_BYTES) {
            byte[] chunk = files.read(file.name(), at, (int) Math.min(CHUNK_BYTES, file.size() - at));
            sum.update(chunk);
            if (!awaitReady(call, ready)) {
                return false;
            }
            call.onNext(SaveBackupResponse.newBuilder()
                    .setData(UnsafeByteOperations.unsafeWrap(chunk))
                    .build());
            CrashPoint.BACKUP_PART_SENT.reached();
        }
        if ((int) sum.getValue() != file.crc32c()) {
            throw new IOException(file.name() + " of this peer's snapshot is corrupt");
        }
        return true;
    }

    private ByteString proof(PinnedFiles files) {
        StoredState state = files.state();
        BackupState proof = new BackupState(
                peerName.get(), state.revision(), state.compactedRevision(), files.hash(), files.lineage());
        return UnsafeByteOperations.unsafeWrap(proof.encode());
    }

    private boolean awaitReady(ServerCallStreamObserver<?> call, Semaphore ready) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        while (!call.isCancelled() && !call.isReady()) {
            if (!ready.tryAcquire(STALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("backup aborted: its client read nothing for {}", STALL_TIMEOUT);
                replies.fail(
                        call,
                        Status.DEADLINE_EXCEEDED
                                .withDescription("cairn: the caller read nothing for " + STALL_TIMEOUT)
                                .asRuntimeException());
                return false;
            }
        }
        return !call.isCancelled();
    }
}
