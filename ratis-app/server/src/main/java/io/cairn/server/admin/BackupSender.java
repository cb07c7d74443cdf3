package io.cairn.server.admin;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.api.admin.BackupFile;
import io.cairn.api.admin.BackupHead;
import io.cairn.api.admin.SaveBackupRequest;
import io.cairn.api.admin.SaveBackupResponse;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.server.etcd.snapshotfile.BackupSource;
import io.cairn.server.etcd.snapshotfile.BackupSource.PinnedFiles;
import io.cairn.server.rpc.BulkStreams;
import io.cairn.server.rpc.BulkStreams.Readiness;
import io.cairn.server.rpc.Failures;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.Streaming;
import io.cairn.store.backup.BackupState;
import io.cairn.store.model.CrashPoint;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.StoredState;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * Streams the backup files that the caller does not have yet. A stalled caller blocks only its own stream, until a
 * timeout.
 */
final class BackupSender implements Streaming {

    /**
     * The maximum number of file bytes per message. It is large enough to keep the overhead per message low, and small
     * enough to detect a slow reader.
     */
    private static final int CHUNK_BYTES = 256 << 10;

    /**
     * The maximum number of concurrent streams. Each stream pins a snapshot and a view, and operators normally take one
     * backup at a time.
     */
    private static final int STREAMS_MAX = 2;

    private static final BulkStreams.Errors ERRORS = new BulkStreams.Errors(
            Status.UNAVAILABLE.withDescription("cairn: this peer is stopping"),
            Status.RESOURCE_EXHAUSTED.withDescription("cairn: " + STREAMS_MAX
                    + " backups are already being saved from this peer; retry later or use another peer"),
            Status.DEADLINE_EXCEEDED.withDescription(
                    "cairn: the backup was aborted, because the client read nothing for " + BulkStreams.STALL_TIMEOUT),
            "");

    private final BackupSource backups;
    private final Supplier<String> peerName;
    private final BulkStreams streams;
    private final Failures failures;

    BackupSender(BackupSource backups, Supplier<String> peerName, Replies replies) {
        this.backups = backups;
        this.peerName = peerName;
        this.failures = replies.failures();
        this.streams = new BulkStreams("backup", STREAMS_MAX, ERRORS, replies);
    }

    /**
     * Streams a backup to the caller.
     *
     * @param current completes when this peer may take the snapshot to send
     */
    void send(SaveBackupRequest request, CompletableFuture<Void> current, StreamObserver<SaveBackupResponse> observer) {
        ServerCallStreamObserver<SaveBackupResponse> call = (ServerCallStreamObserver<SaveBackupResponse>) observer;
        streams.send(
                call,
                current.thenCompose(done -> backups.pinFiles()),
                PinnedFiles::close,
                (files, client) -> send(files, request, call, client));
    }

    private void send(
            PinnedFiles files, SaveBackupRequest request, StreamObserver<SaveBackupResponse> call, Readiness client)
            throws IOException, InterruptedException {
        CrashPoint.BACKUP_PINNED.reached();
        Set<BackupFile> have = new HashSet<>(request.getHaveList());
        Set<Long> numbers = numbers(request);
        call.onNext(SaveBackupResponse.newBuilder().setHead(head(files)).build());
        ByteString proof = proof(files, request.getStale());
        files.releaseState();
        try {
            for (FileSum file : files.manifest().files()) {
                if (!have.contains(message(file))
                        && !numbers.contains(file.number())
                        && !send(files, file, call, client)) {
                    return;
                }
            }
        } catch (CorruptSnapshotException found) {
            repair(files, found);
            throw new IOException(
                    "this peer's snapshot is corrupt (" + found.getMessage() + "); run cairn doctor, and retry", found);
        }
        call.onNext(SaveBackupResponse.newBuilder().setProof(proof).build());
        call.onCompleted();
    }

    private static Set<Long> numbers(SaveBackupRequest request) {
        Set<Long> numbers = new HashSet<>();
        long number = 0;
        for (long difference : request.getHaveNumbersList()) {
            number += difference;
            numbers.add(number);
        }
        // This stands for the files without a number.
        numbers.remove(0L);
        return numbers;
    }

    /** Treats corruption in the live store as if a client's read had found it. */
    private void repair(PinnedFiles files, CorruptSnapshotException found) {
        try {
            files.corruptionFound(found);
        } catch (FaultException fault) {
            failures.toStatus(fault);
        }
    }

    @Override
    public void endStreams() {
        streams.stop();
    }

    private BackupHead head(PinnedFiles files) {
        BackupHead.Builder head = BackupHead.newBuilder()
                .setManifest(UnsafeByteOperations.unsafeWrap(files.manifest().encode()))
                .setRevision(files.state().revision())
                .setPeer(peerName.get())
                .setKnowsNumbers(true);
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

    /** Sends one file. Returns false if the caller has disconnected. */
    private boolean send(PinnedFiles files, FileSum file, StreamObserver<SaveBackupResponse> call, Readiness client)
            throws IOException, InterruptedException {
        CRC32C sum = new CRC32C();
        for (long at = 0; at < file.size(); at += CHUNK_BYTES) {
            byte[] chunk = files.read(file.name(), at, (int) Math.min(CHUNK_BYTES, file.size() - at));
            sum.update(chunk);
            if (!client.await()) {
                return false;
            }
            call.onNext(SaveBackupResponse.newBuilder()
                    .setData(UnsafeByteOperations.unsafeWrap(chunk))
                    .build());
            CrashPoint.BACKUP_PART_SENT.reached();
        }
        if ((int) sum.getValue() != file.crc32c()) {
            throw new CorruptSnapshotException(file.name(), "does not match its checksum");
        }
        return true;
    }

    private ByteString proof(PinnedFiles files, boolean stale) {
        StoredState state = files.state();
        BackupState proof = new BackupState(
                peerName.get(),
                state.revision(),
                state.compactedRevision(),
                files.hash(),
                files.lineage(),
                files.timeMillis(),
                files.sequence(),
                stale,
                files.clusterVersion());
        return UnsafeByteOperations.unsafeWrap(proof.encode());
    }
}
