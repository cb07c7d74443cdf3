package io.cairn.tools.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.testkit.Ports;
import io.cairn.tools.ToolException;
import io.cairn.tools.restore.SampleBackup;
import io.cairn.tools.restore.Staging;
import io.cairn.tools.storage.BackupName;
import io.cairn.tools.storage.BackupNames;
import io.cairn.tools.storage.SampleBackups;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reverts from a backup of cluster 5. The same location has a backup of cluster 6, which was restored from it. */
class RevertSourceIT {
    @TempDir
    Path folder;

    private final AtomicInteger writes = new AtomicInteger();

    @ParameterizedTest
    @CsvSource({"5,", "6,", "7, 5"})
    void shouldRevertFromItsOwnClusterAnAncestorOrAnAcceptedCluster(long cluster, Long accepted) throws Exception {
        assertThrows(CairnException.class, () -> revert(cluster, accepted), "the server rejects writes");

        assertEquals(1, writes.get());
    }

    @ParameterizedTest
    @CsvSource({"7,", "7, 8", "5, 0"})
    void shouldWriteNothingFromTheBackupOfAnotherCluster(long cluster, Long accepted) {
        String message = assertThrows(ToolException.class, () -> revert(cluster, accepted))
                .getMessage();

        assertTrue(message.contains("belongs to cluster 5") && message.contains("--from-cluster=5"), message);
        assertEquals(0, writes.get());
    }

    private void revert(long cluster, Long accepted) throws Exception {
        Optional<String> backup = Optional.of(SampleBackup.make(folder).toString());
        BackupName later = BackupNames.of(1000, "2026-01-01T00:00:00Z");
        SampleBackups.make(folder.resolve("backups"), later, 6, List.of("a.sst"), "restore 0000000000000005 51 1000 1");
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", Ports.free()))
                .addService(KVGrpc.bindService(new NoKeys(cluster, writes)))
                .build()
                .start();
        try (CairnClient client = CairnClient.connect("127.0.0.1:" + server.getPort())) {
            OptionalLong id = accepted == null ? OptionalLong.empty() : OptionalLong.of(accepted);
            Changes changes = new Changes.Since(Optional.empty(), Optional.empty(), backup, id, false);
            Staging staging = new Staging(folder.resolve("staging"));
            new Revert(new PrefixHistory(client, "key", new UndoListener() {}), changes, staging).run();
        } finally {
            server.shutdownNow();
        }
    }

    private record NoKeys(long cluster, AtomicInteger writes) implements KVGrpc.AsyncService {
        /** The check of the permission to write has no nested transactions. */
        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> reply) {
            if (request.getSuccessList().stream().anyMatch(RequestOp::hasRequestTxn)) {
                writes.incrementAndGet();
                reply.onError(Status.PERMISSION_DENIED.asException());
            } else {
                reply.onNext(TxnResponse.getDefaultInstance());
                reply.onCompleted();
            }
        }

        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> reply) {
            RangeResponse.Builder range = RangeResponse.newBuilder();
            range.getHeaderBuilder().setClusterId(cluster).setRevision(1000);
            reply.onNext(range.build());
            reply.onCompleted();
        }
    }
}
