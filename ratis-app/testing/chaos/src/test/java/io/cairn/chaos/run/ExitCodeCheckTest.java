package io.cairn.chaos.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.chaos.cluster.ClusterUnderTest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.cairn.testkit.Loopback;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The peers in these tests are scripts that exit immediately with a given code. */
class ExitCodeCheckTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    private ClusterUnderTest cluster;

    @BeforeEach
    void make() throws IOException {
        Path script = Files.createDirectories(directory.resolve("scripts")).resolve("start-peer.sh");
        Files.writeString(script, "#!/bin/sh\nexit $CODE\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        cluster = new ClusterUnderTest(directory, directory, new Loopback(3), List.of(), List.of(), null);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private PeerUnderTest ends(int number, int code) {
        PeerUnderTest peer = cluster.peers().get(number - 1);
        peer.environment("CODE", String.valueOf(code));
        peer.start();
        assertTrue(peer.exited(TIMEOUT));
        return peer;
    }

    @Test
    void shouldReportTheExitOfAHealthyPeerButNotOfACorruptedOne() {
        ends(1, 1);
        PeerUnderTest corrupted = ends(2, 3);
        ends(3, 137);
        assertEquals(
                List.of("fail-stop: n1 exited unexpectedly with code 1, see its log"),
                new ExitCodeCheck(cluster, Set.of(corrupted)).violations());
    }

    @Test
    void shouldAcceptTheRemovedExitCodeOnlyFromRemovedPeers() {
        ends(1, 4);
        cluster.retire(ends(3, 4));
        assertEquals(
                List.of("fail-stop: n1 exited unexpectedly with code 4, see its log"),
                new ExitCodeCheck(cluster, Set.of()).violations());
    }

    @Test
    void shouldReportARemovedPeerWithAnotherExitCode() {
        cluster.retire(ends(3, 1));
        assertEquals(
                List.of("fail-stop: n3 exited unexpectedly with code 1, see its log"),
                new ExitCodeCheck(cluster, Set.of()).violations());
    }
}
