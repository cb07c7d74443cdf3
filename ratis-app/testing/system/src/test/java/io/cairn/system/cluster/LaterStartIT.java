package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.api.etcd.Member;
import io.cairn.api.etcd.MemberListRequest;
import io.cairn.api.etcd.MemberUpdateRequest;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.server.Peer;
import io.cairn.server.config.PeerConfig;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.testkit.Await;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.Ports;
import io.cairn.testkit.ServerAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Starts a peer as k3s starts etcd, with a configuration file in its data directory. After the first startup, that file
 * no longer has any --initial- settings.
 */
@Timeout(300)
class LaterStartIT {
    private final ServerAddress address = ServerAddress.onLoopback();
    private final int grpcPort = Ports.free();
    private int starts;

    @TempDir
    private Path data;

    @Test
    void shouldKeepItsTokenAndItsPeerUrl() throws Exception {
        String first = "http://127.0.0.2:" + address.peerPort();
        String updated = "http://localhost:" + address.peerPort();
        Files.writeString(data.resolve("name"), "a");
        run("initial-cluster-token: own\ninitial-advertise-peer-urls: " + first, (client, member) -> {});
        run("", (client, member) -> {
            assertEquals(List.of(first), member.getPeerURLsList());
            client.cluster()
                    .memberUpdate(MemberUpdateRequest.newBuilder()
                            .setID(member.getID())
                            .addPeerURLs(updated)
                            .build());
        });
        run(
                "initial-cluster-state: existing",
                (client, member) -> assertEquals(List.of(updated), member.getPeerURLsList()));
    }

    /** Runs the check once the peer has published its URLs. Each run advertises a new client URL to detect this. */
    private void run(String initial, BiConsumer<EtcdClient, Member> check) throws Exception {
        String advertised = "http://start_" + ++starts + ":2379";
        try (Peer peer = Peer.start(config(advertised, initial), (what, cause) -> {});
                EtcdClient client = new EtcdClient(address)) {
            Await.until("it is ready", () -> peer.info().status().getReady());
            Await.until(
                    "it is published", () -> member(client).getClientURLsList().contains(advertised));
            check.accept(client, member(client));
        }
    }

    private static Member member(EtcdClient client) {
        return client.cluster()
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembers(0);
    }

    private PeerConfig config(String advertised, String initial) throws Exception {
        Path file = Files.writeString(data.resolve("config"), """
            name: a
            data-dir: %s
            listen-client-urls: http://127.0.0.1:%d
            listen-client-http-urls: %s
            advertise-client-urls: %s
            listen-metrics-urls: %s
            listen-peer-urls: http://127.0.0.1:%d,http://127.0.0.2:%<d
            disk-refuse-bytes: 0
            disk-reserve-bytes: 0
            %s
            """.formatted(
                data, grpcPort, address.clientUrl(), advertised, address.httpUrl(), address.peerPort(), initial));
        return PeerConfigReader.read(
                new String[] {"--config-file=" + file}, Map.of(), warning -> {}, DataDirectory::persistedSettings);
    }
}
