package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.api.etcd.KVGrpc;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.consensus.StartRefusedException;
import io.cairn.server.Peer;
import io.cairn.server.config.ConfigException;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.testkit.Await;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.Ports;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A plaintext client URL for local clients, and one with an auto-generated certificate for remote clients. */
class MixedClientUrlsIT {
    private static final String HOST = "127.0.0.1";

    @TempDir
    private Path directory;

    private final int secure = Ports.free();
    private final int plain = Ports.free();

    private final Queue<String> stops = new ConcurrentLinkedQueue<>();

    private Peer start(String clientUrls) throws ConfigException, StartRefusedException {
        String[] flags = {
            "--name=n1",
            "--data-dir=" + directory.resolve("n1"),
            "--listen-client-urls=" + clientUrls,
            "--auto-tls",
            "--listen-peer-urls=http://" + HOST + ":" + Ports.free(),
            "--listen-metrics-urls=http://" + HOST + ":" + Ports.free(),
            "--disk-refuse-bytes=0",
            "--disk-reserve-bytes=0"
        };
        return Peer.start(
                PeerConfigReader.read(flags, Map.of(), warning -> {}), (what, cause) -> stops.add(what + cause));
    }

    @Test
    void shouldServeEachUrlWithItsScheme() throws Exception {
        Path certificates = directory.resolve("n1/auto-tls");
        try (Peer peer = start("https://" + HOST + ":" + secure + ",http://" + HOST + ":" + plain)) {
            Await.until("it is ready", () -> peer.info().status().getReady());
            byte[] certificate = Files.readAllBytes(certificates.resolve("port.pem"));
            // A second peer started on the same data by mistake must not generate a certificate for its own host.
            assertThrows(StartRefusedException.class, () -> start("https://127.0.0.2:" + Ports.free()));
            assertArrayEquals(certificate, Files.readAllBytes(certificates.resolve("port.pem")));
            writeAndRead(certificates);
        }
        assertEquals("[]", stops.toString());
    }

    @Test
    void shouldNotFollowTheMemberListToAPlaintextUrl() throws Exception {
        String tls = "https://" + HOST + ":" + secure;
        String plaintext = "http://" + HOST + ":" + plain;
        try (Peer peer = start(plaintext + "," + tls)) {
            Await.until("it is ready", () -> peer.info().status().getReady());
            Path authority = directory.resolve("n1/auto-tls/ca.pem");

            try (CairnClient client = CairnClient.builder(List.of(tls))
                    .trust(authority)
                    .connectTimeout(Await.LONG)
                    .requestTimeout(Await.LONG)
                    .build()) {
                assertEquals("n1", client.status().peer(tls).name());
                assertThat(assertThrows(
                                CairnException.class, () -> client.status().peer(plaintext)))
                        .hasMessageContaining("without TLS");
                assertThrows(
                        CairnException.class,
                        () -> client.backups()
                                .save(plaintext, directory.resolve("backups"), Await.LONG, (done, all) -> {}));
            }
            try (CairnClient client = CairnClient.builder(List.of(plaintext))
                    .trust(authority)
                    .connectTimeout(Await.LONG)
                    .requestTimeout(Await.LONG)
                    .build()) {
                client.kv().put("k", "v");
                assertThat(assertThrows(
                                CairnException.class, () -> client.status().peer("https://" + HOST + ":" + plain)))
                        .hasMessageContaining("does not use TLS");
            }
            assertThat(CliProcess.run(
                            directory,
                            0,
                            "status",
                            "--endpoints=" + tls,
                            "--cacert=" + authority,
                            "--dial-timeout=1m",
                            "--command-timeout=1m"))
                    .contains(tls);
        }
    }

    private void writeAndRead(Path certificates) throws Exception {
        try (EtcdClient here = new EtcdClient(HOST, plain);
                EtcdClient lost = new EtcdClient(HOST, secure)) {
            here.put("k", "v");
            assertThrows(StatusRuntimeException.class, () -> lost.put("k", "lost"));
        }
        ManagedChannel others = NettyChannelBuilder.forAddress(HOST, secure)
                .sslContext(GrpcSslContexts.configure(GrpcSslContexts.forClient(), SslProvider.JDK)
                        .trustManager(certificates.resolve("ca.pem").toFile())
                        .build())
                .build();
        try {
            assertEquals(
                    "v",
                    KVGrpc.newBlockingStub(others)
                            .withDeadlineAfter(60, TimeUnit.SECONDS)
                            .range(EtcdClient.range("k", false))
                            .getKvs(0)
                            .getValue()
                            .toStringUtf8());
        } finally {
            others.shutdownNow().awaitTermination(60, TimeUnit.SECONDS);
        }
        assertEquals(
                "rw-------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(certificates.resolve("port.key"))));
    }
}
