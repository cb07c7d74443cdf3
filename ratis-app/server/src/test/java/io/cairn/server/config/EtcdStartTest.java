package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.HostPort;
import io.cairn.consensus.directory.PersistedSettings;
import io.cairn.server.integrity.CorruptionChecks;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An etcd command line, environment or config file starts a peer. */
final class EtcdStartTest {
    private final List<String> warnings = new ArrayList<>();

    @TempDir
    Path folder;

    private PeerConfig read(Map<String, String> env, String... args) throws ConfigException {
        return PeerConfigReader.read(args, env, warnings::add);
    }

    @Test
    void shouldObeyTheVariablesOfEtcd() throws ConfigException {
        PeerConfig config = read(Map.of(
                "ETCD_NAME", "pg1",
                "ETCD_DATA_DIR", "/var/lib/etcd",
                "ETCD_LISTEN_CLIENT_URLS", "http://127.0.0.1:2379,http://10.0.0.1:2379",
                "ETCD_ADVERTISE_CLIENT_URLS", "http://10.0.0.1:2379",
                "ETCD_LISTEN_PEER_URLS", "http://10.0.0.1:2380",
                "ETCD_INITIAL_CLUSTER", "pg1=http://10.0.0.1:2380,pg2=http://10.0.0.2:2380",
                "ETCD_INITIAL_CLUSTER_TOKEN", "",
                "ETCD_ELECTION_TIMEOUT", "5000"));

        assertEquals("pg1", config.consensus().name());
        assertEquals(Path.of("/var/lib/etcd"), config.consensus().dataDir());
        assertEquals(
                List.of(new HostPort("127.0.0.1", 2379), new HostPort("10.0.0.1", 2379)),
                config.api().clients().listen());
        assertEquals(
                List.of("pg1", "pg2"),
                List.copyOf(config.consensus().cluster().members().keySet()));
        assertEquals("cairn", config.consensus().cluster().token(), "an empty variable is none");
        assertEquals(Duration.ofSeconds(5), config.consensus().electionTimeout());
        assertEquals(List.of(), warnings);
    }

    @Test
    void shouldPreferOwnVariablesAndFlags() throws ConfigException {
        Map<String, String> env =
                Map.of("ETCD_NAME", "a", "ETCD_SNAPSHOT_KEEP", "3", "CAIRN_NAME", "b", "ETCD_MAX_LEARNERS", "2");

        PeerConfig config = read(env, "--max-learners=4");

        assertEquals("b", config.consensus().name());
        assertEquals(4, config.consensus().maxLearners());
    }

    @Test
    void shouldWarnOnceOfEachIgnoredFlag() throws Exception {
        Path file = Files.writeString(folder.resolve("peer.properties"), "snapshot-keep=3\n");
        Map<String, String> env =
                Map.of("ETCD_ROOT_PASWORD", "x", "ETCD_SERVICE_HOST", "10.0.0.9", "ETCD_PORT", "tcp://x");

        read(env, "--config-file=" + file, "--snapshot-count=10000", "--enable-pprof", "--unsafe-no-fsync=false");

        assertEquals(
                List.of(
                        "ETCD_ROOT_PASWORD is not a setting of etcd or Cairn, and is ignored",
                        "--snapshot-count (from the command line) has no effect:"
                                + " use --snapshot-entries and the other --snapshot- flags",
                        "--enable-pprof (from the command line) has no effect: pprof is for programs written in Go"),
                warnings);
    }

    /** Debian's systemd unit always sets these variables, and etcd ignores them if it has a configuration file. */
    @Test
    void shouldPreferEtcdsFileToEtcdsVariables() throws Exception {
        Map<String, String> env = Map.of("ETCD_NAME", "host", "ETCD_DATA_DIR", "/var/lib/etcd/default");
        Path file = folder.resolve("etcd.conf");
        for (String text : List.of("# etcd\nname: 'pg1'\n", "{\"name\": \"pg1\"}")) {
            assertEquals(
                    "pg1",
                    read(env, "--config-file=" + Files.writeString(file, text))
                            .consensus()
                            .name());
        }
        assertEquals(
                "host",
                read(env, "--config-file=" + Files.writeString(file, "name=pg1"))
                        .consensus()
                        .name());
    }

    @Test
    void shouldTakeHostNamesWithAnUnderscore() throws ConfigException {
        PeerConfig config = read(
                Map.of(),
                "--advertise-client-urls=http://shop_etcd:2379",
                "--listen-peer-urls=http://shop_etcd:2380",
                "--initial-cluster=n1=http://shop_etcd:2380,n2=http://shop_etcd_2.shop_default:2380");
        assertEquals(
                new HostPort("shop_etcd_2.shop_default", 2380),
                config.consensus().cluster().members().get("n2"));
        assertTrue(config.api().clients().hosts().contains("shop_etcd"));
    }

    @Test
    void shouldInterpretZeroAsEtcdDoes() throws ConfigException {
        assertEquals(
                read(Map.of()),
                read(Map.of(), "--quota-backend-bytes=0", "--auth-token-ttl=0", "--watch-progress-notify-interval=0s"));
        assertEquals(
                4L << 40, read(Map.of(), "--quota-backend-bytes", "-1").api().quotaBytes());
        assertEquals(4096, read(Map.of(), "--quota-backend-bytes=4096").api().quotaBytes());
    }

    @Test
    void shouldTakeFlagsAsGoDoes() throws ConfigException {
        String name = "a".repeat(100) + ".example";
        PeerConfig config = read(
                Map.of("ETCD_AUTO_TLS", "True"),
                "-enable-pprof",
                "-name",
                name,
                "-listen-client-urls=https://h:1",
                "-trusted-ca-file=ca.pem",
                "--client-cert-auth=1");

        assertEquals(name, config.consensus().name());
        assertTrue(config.clientTls().automatic());
        assertTrue(config.clientTls().clientCertAuth());
    }

    @Test
    void shouldTakeTheStartLineOfALoneContainer() throws ConfigException {
        PeerConfig config = read(
                Map.of(),
                "--listen-client-urls=http://0.0.0.0:2379",
                "--advertise-client-urls=http://0.0.0.0:2379",
                "--listen-peer-urls=http://0.0.0.0:2380",
                "--initial-advertise-peer-urls=http://0.0.0.0:2380",
                "--initial-cluster=default=http://0.0.0.0:2380");

        assertEquals(
                Map.of("default", new HostPort("127.0.0.1", 2380)),
                config.consensus().cluster().members());
        assertEquals(2, warnings.size(), warnings::toString);
        assertThrows(
                ConfigException.class,
                () -> read(
                        Map.of(),
                        "--listen-peer-urls=http://0.0.0.0:2380",
                        "--initial-cluster=n1=http://0.0.0.0:2380,n2=http://h:2380"));
    }

    @Test
    void shouldListenWhereTheOtherPeersCall() throws ConfigException {
        PeerConfig config = read(
                Map.of(),
                "--listen-peer-urls=http://10.0.0.1:7001,http://127.0.0.1:2380,http://10.0.0.1:2380",
                "--initial-advertise-peer-urls=http://pg1.example:2380");

        assertEquals(
                new HostPort("10.0.0.1", 2380), config.consensus().address().listen());
        assertEquals(1, warnings.size(), warnings::toString);
    }

    @Test
    void shouldRejectWhatWouldBeDangerousToIgnore() throws ConfigException {
        read(Map.of("ETCD_FORCE_NEW_CLUSTER", "false"), "--discovery=");

        ConfigException refused = assertThrows(ConfigException.class, () -> read(Map.of(), "--force-new-cluster"));

        assertEquals(
                "--force-new-cluster (from the command line) is not supported: remove it; if the majority is lost,"
                        + " begin with 'cairn recover inspect DATA-DIR'",
                refused.getMessage());
    }

    @Test
    void shouldReadEtcdsConfigurationFile() throws Exception {
        Path file = Files.writeString(folder.resolve("etcd.conf.yml"), """
            # This is the configuration file for the etcd server.
            name: 'pg1'
            data-dir: /var/lib/etcd
            wal-dir:
            snapshot-count: 10000
            election-timeout: 2000
            quota-backend-bytes: 0
            listen-client-urls: http://localhost:2379,http://10.0.0.1:2379
            advertise-client-urls: http://10.0.0.1:2379
            watch-progress-notify-interval: 5000000000
            discovery-srv:
            force-new-cluster: false
            client-transport-security:
            peer-transport-security: {}
            log-outputs: [stderr]
            """);

        PeerConfig config = read(Map.of("ETCD_CONFIG_FILE", file.toString()));

        assertEquals("pg1", config.consensus().name());
        assertEquals(2, config.api().clients().listen().size());
        assertEquals(Duration.ofSeconds(2), config.consensus().electionTimeout());
        assertEquals(Duration.ofSeconds(5), config.api().watchProgressInterval());
        assertEquals(2, warnings.size(), warnings::toString);
    }

    @Test
    void shouldFindTheFlagsOfTlsInTheirSections() throws Exception {
        Path file = Files.writeString(folder.resolve("etcd.yaml"), """
            client-transport-security: {cert-file: c.pem, client-cert-auth: true, allowed-hostname: h}
            peer-transport-security: {key-file: p.key, allowed-cn: n, client-cert-auth: true}
            """);

        assertEquals(
                Map.of(
                        "cert-file", "c.pem",
                        "client-cert-auth", "true",
                        "client-cert-allowed-hostname", "h",
                        "peer-key-file", "p.key",
                        "peer-cert-allowed-cn", "n",
                        "peer-client-cert-auth", "true"),
                ConfigFile.read(file).texts());
    }

    @Test
    void shouldReportMistakesInTheFile() throws Exception {
        Path file = Files.writeString(folder.resolve("etcd.yml"), "- name\n");
        assertTrue(mistake(file).endsWith("'[name]' is not KEY: VALUE"), mistake(file));
        Files.writeString(file, "name: 'x\n");
        assertTrue(mistake(file).startsWith("cannot read " + file), mistake(file));
        Files.writeString(file, "nam: x\n");
        assertEquals("unknown key in " + file + ": nam; did you mean name?", mistake(file));
    }

    private String mistake(Path file) {
        return String.valueOf(assertThrows(ConfigException.class, () -> read(Map.of(), "--config-file=" + file))
                .getMessage());
    }

    @Test
    void shouldWarnAboutWhatCannotBeTurnedOff() throws Exception {
        read(Map.of(), "--pre-vote=false");
        assertEquals(List.of("--pre-vote (from the command line) has no effect: Cairn always does this"), warnings);
    }

    @Test
    void shouldObeyEverySpellingOfTheCorruptionChecks() throws Exception {
        CorruptionChecks all = new CorruptionChecks(true, Duration.ofHours(1), Duration.ofMinutes(1));
        Path file = Files.writeString(folder.resolve("etcd.yml"), """
            feature-gates: AllAlpha=true
            corrupt-check-time: 3600000000000
            compact-hash-check-time: 0
            """);
        for (String flags : List.of(
                "--feature-gates=InitialCorruptCheck=true,CompactHashCheck=true --corrupt-check-time=1h",
                "--experimental-initial-corrupt-check --experimental-compact-hash-check-enabled=1"
                        + " --experimental-corrupt-check-time 60m",
                "--config-file=" + file)) {
            assertEquals(all, read(Map.of(), flags.split(" ")).api().corruptionChecks(), flags);
        }
        assertEquals(List.of(), warnings);

        assertEquals(
                new CorruptionChecks(false, Duration.ofDays(1), Duration.ZERO),
                read(Map.of("ETCD_FEATURE_GATES", "InitialCorruptCheck=false,LeaseCheckpoint=true"))
                        .api()
                        .corruptionChecks());
        assertEquals(List.of("the feature gate LeaseCheckpoint (from ETCD_FEATURE_GATES) has no effect"), warnings);
    }

    /** A generated etcd configuration contains 0s, which is etcd's default, and that must not disable Cairn's daily check. */
    @ParameterizedTest
    @CsvSource({"0, 24", "0s, 24", "0h, 0"})
    void shouldDisablePeriodicChecksOnlyWithZeroHours(String value, int hours) throws Exception {
        assertEquals(
                Duration.ofHours(hours),
                read(Map.of(), "--corrupt-check-time=" + value)
                        .api()
                        .corruptionChecks()
                        .interval());
    }

    @Test
    void shouldNotSilentlyDropAProtection() throws ConfigException {
        assertThrows(ConfigException.class, () -> read(Map.of(), "--peer-skip-client-san-verification=false"));
        assertThrows(ConfigException.class, () -> read(Map.of("ETCD_PEER_CLIENT_CERT_FILE", "c.pem")));
    }

    /** The file overrides the variable, but the peer's existing data may be in the variable's directory. */
    @Test
    void shouldNotAbandonTheDataDirectoryThatAVariableNames() throws Exception {
        String[] args = {"--config-file=" + Files.writeString(folder.resolve("etcd.yaml"), "data-dir: /of/file\n")};
        Map<String, String> env = Map.of("ETCD_DATA_DIR", "/of/variable");

        PeerConfigReader.read(args, env, warnings::add);
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.get(0).startsWith("--data-dir from ETCD_DATA_DIR is ignored"), warnings::toString);

        ConfigException refused = assertThrows(
                ConfigException.class,
                () -> PeerConfigReader.read(
                        args,
                        env,
                        warnings::add,
                        directory -> Optional.of(new PersistedSettings("n1", "cairn", null))
                                .filter(start -> directory.endsWith("variable"))));
        assertTrue(String.valueOf(refused.getMessage()).contains("/of/variable"), refused.getMessage());
    }

    @Test
    void shouldLimitTheQuotaAndLetTheRaftLogGrowWithIt() throws ConfigException {
        assertEquals(
                4L << 30,
                read(Map.of(), "--quota-backend-bytes=4TiB")
                        .consensus()
                        .snapshots()
                        .raftLogMaxBytes());
        assertEquals(
                128 << 20,
                read(Map.of(), "--quota-backend-bytes=4TiB", "--raft-log-max-bytes=128MiB")
                        .consensus()
                        .snapshots()
                        .raftLogMaxBytes());
        assertTrue(assertThrows(ConfigException.class, () -> read(Map.of(), "--quota-backend-bytes=4097GiB"))
                .getMessage()
                .contains("at most 4TiB"));
    }
}
