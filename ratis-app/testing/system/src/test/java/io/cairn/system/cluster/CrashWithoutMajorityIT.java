package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.api.etcd.AuthEnableRequest;
import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthUserAddRequest;
import io.cairn.api.etcd.AuthUserGrantRoleRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.LossyDisk;
import io.cairn.testkit.LossyDisks;
import io.cairn.testkit.PeerProcess;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Both peers of a cluster crash long before a flush or a snapshot, and only one restarts. */
class CrashWithoutMajorityIT {
    @RegisterExtension
    final LossyDisks disks = new LossyDisks();

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void shouldReturnToTheRevisionThatItHadAcknowledged() {
        Cluster cluster = clusters.of(2, directory).start();
        PeerProcess peer = cluster.peer(1);
        long acknowledged = peer.client().put("key", "value").getHeader().getRevision();
        cluster.peers().forEach(PeerProcess::kill);
        peer.start();
        RangeResponse first =
                Await.response("it responds", () -> peer.client().kv().range(EtcdClient.range("key", true)));
        assertEquals(acknowledged, first.getHeader().getRevision());
    }

    @Test
    @Tag("root")
    void shouldNotGiveBackAccessAfterAPowerLoss() {
        LossyDisk disk = disks.on(directory.resolve("n1"));
        Cluster cluster = clusters.of(
                        2, directory, "--bcrypt-cost=4", "--disk-refuse-bytes=0", "--disk-reserve-bytes=0")
                .start();
        PeerProcess peer = cluster.peer(1);
        AuthGrpc.AuthBlockingStub users = AuthGrpc.newBlockingStub(peer.client().channel());
        users.userAdd(
                AuthUserAddRequest.newBuilder().setName("root").setPassword("r").build());
        users.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        users.authEnable(AuthEnableRequest.getDefaultInstance());
        disk.cut();
        cluster.peers().forEach(PeerProcess::kill);
        disk.powerOn();
        peer.start();
        peer.client().awaitConnected();
        StatusRuntimeException refusal = assertThrows(
                StatusRuntimeException.class, () -> peer.client().kv().range(EtcdClient.range("key", true)));
        assertEquals("etcdserver: user name is empty", refusal.getStatus().getDescription());
    }
}
