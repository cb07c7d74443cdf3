package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensus.directory.EtcdOrigin;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

class EtcdOriginIT {
    @RegisterExtension
    final Clusters clusters = new Clusters();

    @Test
    void shouldPassTheMarkToAPeerWithANewDisk(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws IOException {
        Cluster cluster = clusters.of(3, directory).start();
        for (PeerProcess peer : cluster.peers()) {
            EtcdOrigin.mark(peer.data());
        }
        PeerProcess replaced = cluster.others(cluster.awaitLeader()).getFirst();
        replaced.kill();
        replaced.wipe();
        assertThat(EtcdOrigin.isMarked(replaced.data())).isFalse();

        replaced.start();
        replaced.awaitReady();
        assertThat(EtcdOrigin.isMarked(replaced.data())).isTrue();
    }
}
