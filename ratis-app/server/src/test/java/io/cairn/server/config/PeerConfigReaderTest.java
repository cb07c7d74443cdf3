package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.HostPort;
import io.cairn.consensus.DiskWatermarks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeerConfigReaderTest {
    @TempDir
    Path directory;

    @Test
    void shouldRunOnePeerOnLoopbackByDefault() throws ConfigException {
        PeerConfig config = read();

        assertEquals("n1", config.consensus().name());
        assertEquals(Path.of("data/n1"), config.consensus().dataDir());
        assertEquals(
                List.of(new HostPort("127.0.0.1", 2379)), config.api().clients().listen());
        assertEquals(List.of("http://127.0.0.1:2379"), config.api().clients().advertisedUrls());
        assertEquals(
                Map.of("n1", new HostPort("127.0.0.1", 2380)),
                config.consensus().cluster().members());
        assertEquals(
                new HostPort("127.0.0.1", 2381), config.api().http().listen().get(0));
        assertEquals(134_217_728, config.consensus().snapshots().raftLogMaxBytes());
        assertEquals(33_554_432, config.consensus().snapshots().everyBytes());
        assertEquals(10_000, config.consensus().snapshots().everyEntries());
        assertEquals(Duration.ofMinutes(30), config.consensus().snapshots().maxAge());
        assertEquals(2, config.consensus().snapshots().keep());
        assertEquals(8_589_934_592L, config.api().quotaBytes());
        assertEquals(
                new DiskWatermarks(2L << 30, 1L << 30, 512L << 20, 32L << 20),
                config.consensus().disk());
        assertEquals(Duration.ofSeconds(1), config.consensus().electionTimeout());
        assertEquals(Duration.ofSeconds(2), config.consensus().electionTimeoutMax());
        assertFalse(config.consensus().cluster().joining());
        assertTrue(config.exposedWithoutTls().isEmpty());
    }

    @Test
    void shouldPreferFlagsOverEnvironmentOverFileOverDefaults() throws Exception {
        Path file = file("snapshot-keep=3\nsnapshot-entries = 500 \nraft-log-max-bytes=256MiB\nsupervise=true\n");
        Map<String, String> env = Map.of("CAIRN_SNAPSHOT_ENTRIES", "600", "CAIRN_RAFT_LOG_MAX_BYTES", "512MiB");

        PeerConfig config = PeerConfigReader.read(
                new String[] {"--config-file", file.toString(), "--raft-log-max-bytes=1GiB"}, env, warning -> {});

        assertEquals(3, config.consensus().snapshots().keep(), "only in the file");
        assertEquals(600, config.consensus().snapshots().everyEntries(), "environment over file");
        assertEquals(1L << 30, config.consensus().snapshots().raftLogMaxBytes(), "flag over environment and file");
        assertEquals(33_554_432, config.consensus().snapshots().everyBytes(), "default");
    }

    @Test
    void shouldFindTheFileThroughTheEnvironment() throws Exception {
        Path file = file("name=cafe1\n");

        assertEquals(
                "cafe1",
                PeerConfigReader.read(new String[0], Map.of("CAIRN_CONFIG_FILE", file.toString()), warning -> {})
                        .consensus()
                        .name());
    }

    @Test
    void shouldDeriveWhatWasNotSpecified() throws ConfigException {
        PeerConfig config = PeerConfigReader.read(
                new String[] {"--name", "x", "--listen-peer-urls", "http://[::1]:4000"},
                Map.of("CAIRN_DATA", "/var/cairn"),
                warning -> {});

        assertEquals(Path.of("/var/cairn/x"), config.consensus().dataDir());
        assertEquals(new HostPort("::1", 4000), config.consensus().address().advertised());
        assertEquals(
                Map.of("x", new HostPort("::1", 4000)),
                config.consensus().cluster().members());
    }

    @Test
    void shouldKeepTheOrderOfInitialMembers() throws ConfigException {
        PeerConfig config = read("--initial-cluster=n3=http://h3:1,n1=http://127.0.0.1:2380,n2=http://h2:1");

        assertEquals(
                List.of("n3", "n1", "n2"),
                List.copyOf(config.consensus().cluster().members().keySet()));
    }

    @Test
    void shouldJoinWithoutBeingInTheInitialCluster() throws ConfigException {
        PeerConfig config =
                read("--name=n4", "--initial-cluster-state=existing", "--initial-cluster=n1=http://h1:2380");

        assertTrue(config.consensus().cluster().joining());
    }

    @Test
    void shouldListAddressesExposedWithoutTls() throws ConfigException {
        PeerConfig config = read(
                "--listen-client-urls=http://0.0.0.0:2379",
                "--advertise-client-urls=http://10.0.0.1:2379,http://n1.example:2379",
                "--listen-peer-urls=http://localhost:2380",
                "--listen-metrics-urls=http://n1.example:2381");

        assertEquals(config.api().clients().listen(), config.exposedWithoutTls());
        assertEquals(
                List.of("http://10.0.0.1:2379", "http://n1.example:2379"),
                config.api().clients().advertisedUrls());
    }

    @Test
    void shouldAcceptTheSwitchOfTheScriptAnywhere() throws ConfigException {
        assertEquals("b", read("--supervise", "--name", "b").consensus().name());
    }

    @Test
    void shouldLeaveVariablesOfOthersAlone() throws ConfigException {
        Map<String, String> env = Map.of(
                "CAIRN_JAVA_OPTS", "-Xmx1g",
                "CAIRN_ENDPOINTS", "127.0.0.1:1",
                "CAIRN_SERVICE_HOST", "10.0.0.1",
                "CAIRN_PORT_2379_TCP_ADDR", "10.0.0.1");

        assertEquals(
                "n1",
                PeerConfigReader.read(new String[0], env, warning -> {})
                        .consensus()
                        .name());
    }

    @Test
    void shouldPrintHelpInsteadOfStarting() {
        String help = PeerConfigReader.helpOrVersion(new String[] {"--name", "--help"})
                .orElseThrow();
        for (Setting setting : Setting.values()) {
            assertTrue(help.contains("  " + setting.flag() + " "), setting.flag());
        }
    }

    @Test
    void shouldPrintTheVersionInsteadOfStarting() {
        String version =
                PeerConfigReader.helpOrVersion(new String[] {"--version"}).orElseThrow();
        assertTrue(version.matches("cairn \\d+\\.\\d+\\.\\d+.*"), version);
    }

    @Test
    void shouldPrintNeitherHelpNorVersionUnlessRequested() {
        assertTrue(PeerConfigReader.helpOrVersion(new String[] {"--name=a"}).isEmpty());
    }

    private Path file(String text) throws IOException {
        return Files.writeString(directory.resolve("peer.properties"), text);
    }

    private static PeerConfig read(String... args) throws ConfigException {
        return PeerConfigReader.read(args, Map.of(), warning -> {});
    }
}
