package io.cairn.system.cluster;

import static io.cairn.system.cluster.EtcdSample.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.PeerProcess;
import io.cairn.testkit.RealEtcd;
import io.cairn.testkit.RequiresEtcd;
import io.cairn.testkit.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Moves data from Cairn to etcd and back with snapshot files. */
@RequiresEtcd
@Tag("migration")
class EtcdSnapshotIT {

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private EtcdSample sample;
    private OperatorShell cairn;
    private String jwt;

    @BeforeEach
    void create() throws IOException {
        sample = new EtcdSample(directory);
        cairn = new OperatorShell(directory);
        cairn.ok("cert ca --dir=jwt");
        jwt = "--auth-token=jwt,sign-method=ES256,ttl=1h,priv-key=" + directory.resolve("jwt/ca.key") + ",pub-key="
                + directory.resolve("jwt/ca.pem");
    }

    @AfterEach
    void stop() {
        cairn.close();
    }

    @Test
    void shouldKeepKeysLeasesUsersTokensAndLogsOnARoundTrip() throws Exception {
        PeerProcess first =
                clusters.of(1, directory.resolve("first"), jwt).start().peer(1);
        fill(first);
        String token = logIn(first.address());
        long hash = saveAndRestoreWithEtcdutl(first.address());
        first.kill();

        String contents;
        try (RealEtcd etcd = new RealEtcd(directory, jwt)) {
            assertSample(etcd.address(), token);
            assertThat(sample.hash(etcd.address())).isEqualTo(hash);
            token = logIn(etcd.address());
            sample.ok(etcd.address(), ROOT + "put after-etcd yes");
            sample.ok(etcd.address(), ROOT + "defrag");
            sample.ok(etcd.address(), ROOT + "snapshot save etcd.db");
            assertThat(cairn.ok("backup verify etcd.db")).contains("hash %08x".formatted(sample.hash(etcd.address())));
            contents = sample.contents(etcd.address());
        }

        Cluster second = clusters.of(3, directory.resolve("second"), jwt);
        cairn.ok("import etcd etcd.db --all second --initial-cluster=" + second.initialCluster());
        ServerAddress address = second.start().peer(1).address();
        assertSample(address, token);
        assertThat(sample.contents(address).equals(contents))
                .as("the same keys")
                .isTrue();
        assertThat(cairn.at(second.peers()).ok(ROOT + "log read orders")).contains("second");
        assertThat(cairn.at(second.peers()).ok(ROOT + "check")).contains("confirmed");
    }

    private void fill(PeerProcess peer) throws Exception {
        OperatorShell shell = cairn.at(List.of(peer));
        shell.ok("bench fill --key-space=20000 --val-size=500");
        shell.ok("log append orders first second");
        assertThat(sample.run(peer.address(), "txn", "\nput one 1\nput two 2\n\n\n")
                        .out())
                .contains("SUCCESS");
        shell.ok("compaction 20");
        sample.write(peer.address());
    }

    /** Returns the hash that the peer and etcdutl agree on. */
    private long saveAndRestoreWithEtcdutl(ServerAddress peer) throws Exception {
        sample.ok(peer, ROOT + "snapshot save cairn.db");
        assertThat(sample.etcdutl("snapshot status cairn.db -w json")).contains("3.6.0");
        // etcdutl writes to the file that it hashes.
        Files.copy(directory.resolve("cairn.db"), directory.resolve("copy.db"));
        long hash = sample.hash(peer);
        assertThat(EtcdSample.hashIn(sample.etcdutl("hashkv copy.db -w json"))).isEqualTo(hash);
        sample.etcdutl("snapshot restore cairn.db --data-dir=etcd");
        return hash;
    }

    private static String logIn(ServerAddress server) {
        try (EtcdClient client = new EtcdClient(server)) {
            return AuthGrpc.newBlockingStub(client.channel())
                    .withDeadlineAfter(EtcdClient.CALL_TIMEOUT)
                    .authenticate(AuthenticateRequest.newBuilder()
                            .setName("alice")
                            .setPassword("secret")
                            .build())
                    .getToken();
        }
    }

    /** @param token a JWT that the other system has issued */
    private void assertSample(ServerAddress server, String token) throws Exception {
        sample.assertPresent(server);
        assertThat(sample.ok(server, "--auth-jwt-token=" + token + " get /app/greeting"))
                .contains("hello");
    }
}
