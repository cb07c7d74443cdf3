package io.cairn.system.cluster;

import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that peers resolve host names again. The test configures their JVMs to cache DNS lookups forever, so it fails
 * deterministically unless the peers override that setting.
 */
@Tag("slow")
class HostNameIT {
    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void shouldFollowAHostNameThatIsUnknownAtFirstAndThenChangesItsAddress() throws IOException {
        Path hosts = Files.writeString(directory.resolve("hosts"), "");
        Path security = Files.writeString(
                directory.resolve("java.security"),
                "networkaddress.cache.ttl=-1\nnetworkaddress.cache.negative.ttl=-1\n");
        Cluster cluster = clusters.of(2, directory);
        PeerProcess staying = cluster.peer(1);
        PeerProcess moving = cluster.peer(2);
        int port = moving.address().peerPort();
        String members = "--initial-cluster=n1=" + staying.peerUrl() + ",n2=http://moving.test:" + port;
        cluster.peers()
                .forEach(peer -> peer.jvm("-Djdk.net.hosts.file=" + hosts, "-Djava.security.properties=" + security));
        staying.start(members);
        Await.until(
                "n1 has tried to resolve n2", () -> staying.status().getReason().contains("n2 to respond"));

        for (String address : new String[] {"127.0.0.2", "127.0.0.3"}) {
            Files.writeString(hosts, address + " moving.test\n");
            moving.start(
                    members,
                    "--listen-peer-urls=http://" + address + ":" + port,
                    "--initial-advertise-peer-urls=http://moving.test:" + port);
            moving.awaitReady();
            // Either peer may lead, but a read through n1 always requires a call to n2.
            Await.until("n1 reaches " + address, () -> staying.client().revision() > 0);
            moving.kill();
        }
    }
}
