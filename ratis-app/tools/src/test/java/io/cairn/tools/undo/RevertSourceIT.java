package io.cairn.tools.undo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.client.CairnClient;
import io.cairn.testkit.Ports;
import io.cairn.tools.restore.SampleBackup;
import io.cairn.tools.restore.Staging;
import io.cairn.tools.storage.BackupName;
import io.cairn.tools.storage.BackupNames;
import io.cairn.tools.storage.SampleBackups;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reverts from a backup of cluster 5. The same location has a backup of cluster 6, which was restored from it. */
class RevertSourceIT {
    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"5, false", "6, false", "7, true"})
    void shouldWarnAboutTheBackupOfAnUnrelatedCluster(long cluster, boolean expected) throws Exception {
        Optional<String> backup = Optional.of(SampleBackup.make(folder).toString());
        BackupName later = BackupNames.of(1000, "2026-01-01T00:00:00Z");
        SampleBackups.make(folder.resolve("backups"), later, 6, List.of("a.sst"), "restore 0000000000000005 51 1000 1");
        List<String> warnings = new ArrayList<>();
        UndoListener listener = new UndoListener() {
            @Override
            public void warn(String line) {
                warnings.add(line);
            }
        };
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", Ports.free()))
                .addService(KVGrpc.bindService(new NoKeys(cluster)))
                .build()
                .start();
        try (CairnClient client = CairnClient.connect("127.0.0.1:" + server.getPort())) {
            Changes changes = new Changes.Since(Optional.empty(), Optional.empty(), backup, false);
            Staging staging = new Staging(folder.resolve("staging"));
            new Revert(new PrefixHistory(client, "/app/", listener), changes, staging).dryRun();
        } finally {
            server.shutdownNow();
        }

        assertEquals(expected, warnings.toString().contains("belongs to cluster 5"), warnings.toString());
    }

    private record NoKeys(long cluster) implements KVGrpc.AsyncService {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> reply) {
            RangeResponse.Builder range = RangeResponse.newBuilder();
            range.getHeaderBuilder().setClusterId(cluster).setRevision(1000);
            reply.onNext(range.build());
            reply.onCompleted();
        }
    }
}
