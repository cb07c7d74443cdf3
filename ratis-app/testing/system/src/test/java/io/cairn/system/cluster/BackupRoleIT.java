package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.AuthGrpc;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.cli.CliInProcess;
import io.cairn.testkit.Await;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.PeerProcess;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

class BackupRoleIT {
    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private PeerProcess peer;

    private String cairn(int exitCode, String words) {
        return CliInProcess.run(
                exitCode,
                ("--endpoints=" + peer.address().clientUrl() + " --dial-timeout=1m --command-timeout=1m " + words)
                        .split(" "));
    }

    @Test
    void shouldSaveBackupsAndChangeNothing() {
        peer = clusters.of(1, directory, "--bcrypt-cost=4").start().peer(1);
        Stream.of(
                        "put k v",
                        "user add root:r",
                        "user add job:j",
                        "user add reader:p",
                        "role add cairn:backup",
                        "user grant-role job cairn:backup",
                        "role add all",
                        "role grant-permission all read k --prefix",
                        "user grant-role reader all",
                        "auth enable")
                .forEach(words -> cairn(0, words));
        Path backups = directory.resolve("backups");

        cairn(0, "--user=job:j backup save " + backups);
        cairn(0, "--user=job:j backup schedule --once " + backups);

        for (String words : List.of(
                "put k w", "del k", "log append l x", "compact 2", "user add x:y", "auth disable", "snapshot create")) {
            assertTrue(cairn(1, "--user=job:j " + words).contains("permission denied"), words);
        }
        assertTrue(cairn(1, "--user=reader:p backup save " + backups).contains("permission denied"));
        assertEquals("k\nv\n", cairn(0, "--user=root:r get k"));
        assertThatStoredDataCannotSignTokens();
    }

    /** A restarted peer has all that a backup has, so it must not be able to verify an earlier token. */
    private void assertThatStoredDataCannotSignTokens() {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                AuthGrpc.newBlockingStub(peer.client().channel())
                        .authenticate(AuthenticateRequest.newBuilder()
                                .setName("root")
                                .setPassword("r")
                                .build())
                        .getToken());
        Runnable read = () -> peer.client()
                .kv()
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .range(EtcdClient.range("k", true));
        read.run();

        peer.kill();
        peer.start();
        peer.awaitReady();

        Await.passes(() -> assertEquals(
                Status.Code.UNAUTHENTICATED,
                assertThrows(StatusRuntimeException.class, read::run)
                        .getStatus()
                        .getCode()));
    }
}
