package io.cairn.server.etcd.maintenance;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.SnapshotResponse;
import io.cairn.server.etcd.snapshotfile.BackupSource;
import io.cairn.server.etcd.snapshotfile.BackupSource.Backup;
import io.cairn.server.rpc.BulkStreams;
import io.cairn.server.rpc.BulkStreams.Readiness;
import io.cairn.server.rpc.EtcdVersion;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.Streaming;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * Streams backups in etcd's framing: chunks with the remaining byte count, then the SHA-256 of all data. A stalled
 * client blocks only its own stream, until a timeout.
 */
final class SnapshotSender implements Streaming {

    /** The size of a chunk, which is the same as in etcd. */
    private static final int CHUNK_BYTES = 32 << 10;

    /**
     * The maximum number of concurrent streams. The limit is low because each stream holds a view of the store, and
     * operators take one backup at a time.
     */
    private static final int STREAMS_MAX = 4;

    private static final BulkStreams.Errors ERRORS = new BulkStreams.Errors(
            ApiError.STOPPED.status(),
            ApiError.TOO_MANY_REQUESTS.status(),
            ApiError.TIMED_OUT.status(),
            "; discard this backup");

    private final BackupSource backups;
    private final BulkStreams streams;

    SnapshotSender(BackupSource backups, Replies replies) {
        this.backups = backups;
        this.streams = new BulkStreams("snapshot", STREAMS_MAX, ERRORS, replies);
    }

    void send(StreamObserver<SnapshotResponse> observer) {
        ServerCallStreamObserver<SnapshotResponse> call = (ServerCallStreamObserver<SnapshotResponse>) observer;
        streams.send(call, backups.open(), Backup::close, (backup, client) -> send(backup, call, client));
    }

    private static void send(Backup backup, ServerCallStreamObserver<SnapshotResponse> call, Readiness client)
            throws IOException, InterruptedException, NoSuchAlgorithmException {
        MessageDigest sha = MessageDigest.getInstance("SHA-256");
        long remaining = backup.bytes(
                () -> !call.isCancelled() && !Thread.currentThread().isInterrupted());
        for (byte[] chunk = backup.next(CHUNK_BYTES); chunk.length > 0; chunk = backup.next(CHUNK_BYTES)) {
            if (!client.await()) {
                return;
            }
            sha.update(chunk);
            remaining -= chunk.length;
            call.onNext(response(remaining, UnsafeByteOperations.unsafeWrap(chunk)));
        }
        call.onNext(response(0, ByteString.copyFrom(sha.digest())));
        call.onCompleted();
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
        streams.stop();
    }
}
