package io.cairn.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.HostPort;
import io.cairn.consensus.directory.PersistedSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the settings that installers pass to etcd for the member "a" at 10.0.0.1, taken from their sources in 2026. */
final class InstallersTest {
    private static final String A = "a=https://10.0.0.1:2380";
    private static final String B = "b=https://10.0.0.2:2380";
    private static final String ADVERTISED = "initial-advertise-peer-urls=https://10.0.0.1:2380";

    private static final String K3S_FILE = """
        advertise-client-urls: https://10.0.0.1:2379
        client-transport-security:
          cert-file: server-client.crt
          client-cert-auth: true
          key-file: server-client.key
          trusted-ca-file: server-ca.crt
        data-dir: /var/lib/rancher/k3s/server/db/etcd
        election-timeout: 5000
        experimental-initial-corrupt-check: true
        experimental-watch-progress-notify-interval: 5000000000
        heartbeat-interval: 500
        listen-client-http-urls: https://127.0.0.1:2382
        listen-client-urls: https://127.0.0.1:2379,https://10.0.0.1:2379
        listen-metrics-urls: http://127.0.0.1:2381
        listen-peer-urls: https://127.0.0.1:2380,https://10.0.0.1:2380
        log-outputs:
        - stderr
        logger: zap
        name: a
        peer-transport-security:
          cert-file: peer-server-client.crt
          client-cert-auth: true
          key-file: peer-server-client.key
          trusted-ca-file: peer-ca.crt
        snapshot-count: 10000
        socket-options:
          reuse-address: true
          reuse-port: true
        """;

    /** The settings that all of the following installers share. */
    private static final String MEMBER = ADVERTISED + """
         name=a advertise-client-urls=https://10.0.0.1:2379
        client-cert-auth=true cert-file=server.crt key-file=server.key trusted-ca-file=ca.crt
        peer-client-cert-auth=true peer-cert-file=peer.crt peer-key-file=peer.key peer-trusted-ca-file=ca.crt
        """;

    private static final String KUBEADM_FLAGS = MEMBER + """
        data-dir=/var/lib/etcd listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379 snapshot-count=10000
        listen-metrics-urls=http://127.0.0.1:2381 listen-peer-urls=https://10.0.0.1:2380
        """;

    private static final String TALOS_FLAGS = MEMBER + """
        data-dir=/var/lib/etcd auto-tls=false peer-auto-tls=false
        listen-client-urls=https://[::]:2379 listen-peer-urls=https://[::]:2380
        """;

    private static final String FOR_3_5 =
            "experimental-initial-corrupt-check=true experimental-watch-progress-notify-interval=5s ";

    private enum Form {
        FILE,
        FLAGS,
        VARIABLES
    }

    /** Each installer has common settings, followed by additional settings for bootstrap, join and restart. */
    private enum Installer {
        K3S(
                Form.FILE,
                K3S_FILE,
                ADVERTISED + " initial-cluster-state=new initial-cluster=" + A,
                ADVERTISED + " initial-cluster-state=existing initial-cluster=" + B + "," + A,
                ""),
        RKE2(Form.FILE, K3S_FILE, K3S.initialCluster, K3S.joining, K3S.joining),
        KUBEADM(
                Form.FLAGS,
                KUBEADM_FLAGS + "feature-gates=InitialCorruptCheck=true watch-progress-notify-interval=5s",
                "initial-cluster=" + A,
                "initial-cluster-state=existing initial-cluster=" + B + "," + A,
                "initial-cluster=" + A),
        KUBEADM_FOR_3_5(Form.FLAGS, KUBEADM_FLAGS + FOR_3_5, KUBEADM.initialCluster, KUBEADM.joining, KUBEADM.later),
        TALOS(
                Form.FLAGS,
                TALOS_FLAGS + """
                    listen-client-http-urls=https://[::]:2383 watch-progress-notify-interval=5s tls-min-version=TLS1.3
                    feature-gates=InitialCorruptCheck=true,CompactHashCheck=true
                    """,
                "initial-cluster-state=new initial-cluster=" + A,
                // The unnamed entry is another member that was added but has not started yet.
                "initial-cluster-state=existing initial-cluster==https://10.0.0.3:2380," + B + "," + A,
                "initial-cluster-state=existing"),
        TALOS_FOR_3_5(
                Form.FLAGS,
                TALOS_FLAGS + FOR_3_5 + "experimental-compact-hash-check-enabled=true",
                TALOS.initialCluster,
                TALOS.joining,
                TALOS.later),
        KUBESPRAY(
                Form.VARIABLES,
                MEMBER + FOR_3_5 + """
                    data-dir=/var/lib/etcd listen-client-urls=https://10.0.0.1:2379,https://127.0.0.1:2379
                    listen-peer-urls=https://10.0.0.1:2380 metrics=basic election-timeout=5000 heartbeat-interval=250
                    initial-cluster-token=k8s_etcd proxy=off auto-compaction-retention=8 snapshot-count=10000
                    """,
                "initial-cluster-state=new initial-cluster=" + A + "," + B,
                KUBEADM.joining,
                "initial-cluster-state=existing initial-cluster=" + A),
        BITNAMI(
                Form.VARIABLES,
                MEMBER + """
                    data-dir=/bitnami/etcd/data on-k8s=yes start-from-snapshot=no disaster-recovery=no log-level=info
                    root-password=unused cluster-domain=etcd-headless.default.svc.cluster.local auto-tls=false
                    auth-token=jwt,priv-key=jwt-token.pem,sign-method=RS256,ttl=10m
                    listen-client-urls=https://0.0.0.0:2379 listen-peer-urls=https://0.0.0.0:2380
                    listen-metrics-urls=http://0.0.0.0:9090 initial-cluster-token=etcd-cluster-k8s
                    """,
                // Older Helm charts generate this trailing comma.
                "initial-cluster-state=new initial-cluster=" + A + "," + B + ",",
                KUBEADM.joining,
                KUBEADM.joining);

        private final Form form;
        private final String always;
        private final String initialCluster;
        private final String joining;
        private final String later;

        Installer(Form form, String always, String initialCluster, String joining, String later) {
            this.form = form;
            this.always = always;
            this.initialCluster = initialCluster;
            this.joining = joining;
            this.later = later;
        }
    }

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    Path folder;

    @ParameterizedTest
    @EnumSource
    void shouldBootstrapACluster(Installer installer) throws Exception {
        PeerConfig config = read(installer, installer.initialCluster, Optional.empty());
        assertObeyed(installer, config);
        assertFalse(config.consensus().cluster().joining());
        assertEquals(
                config.consensus().address().advertised(),
                config.consensus().cluster().members().get("a"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldJoinACluster(Installer installer) throws Exception {
        PeerConfig config = read(installer, installer.joining, Optional.empty());
        assertObeyed(installer, config);
        assertTrue(config.consensus().cluster().joining());
        assertEquals(
                List.of("b", "a"),
                List.copyOf(config.consensus().cluster().members().keySet()));
    }

    @ParameterizedTest
    @EnumSource
    void shouldStartAgain(Installer installer) throws Exception {
        String token = read(installer, installer.initialCluster, Optional.empty())
                .consensus()
                .cluster()
                .token();
        PeerConfig config =
                read(installer, installer.later, Optional.of(new PersistedSettings("a", token, "10.0.0.1:2380")));
        assertObeyed(installer, config);
        assertEquals(token, config.consensus().cluster().token());
    }

    /** {@code cairn doctor} needs the new address, so that it can advise the operator how to update the member. */
    @Test
    void shouldDetectThatItsHostHasANewAddress() throws Exception {
        PeerConfig config = read(Installer.K3S, "", Optional.of(new PersistedSettings("a", "cairn", "10.9.9.9:2380")));
        assertEquals(
                "https://10.0.0.1:2380", config.consensus().address().expected().url());
    }

    private static void assertObeyed(Installer installer, PeerConfig config) {
        assertEquals("a", config.consensus().name());
        assertEquals(
                "https://10.0.0.1:2380",
                config.consensus().address().advertised().url());
        assertTrue(config.consensus().address().listen().wildcard()
                || config.consensus()
                        .address()
                        .listen()
                        .equals(config.consensus().address().advertised()));
        assertEquals(List.of("https://10.0.0.1:2379"), config.api().clients().advertisedUrls());
        assertTrue(config.api().clients().listen().stream().allMatch(HostPort::secure));
        assertTrue(config.clientTls().clientCertAuth() && config.peerTls().clientCertAuth());
        if (installer != Installer.BITNAMI) {
            assertTrue(config.api().corruptionChecks().initial());
            assertEquals(Duration.ofSeconds(5), config.api().watchProgressInterval());
        }
    }

    /** docs/reference/etcd-differences.md lists these. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        k3s --cluster-reset | K3S | force-new-cluster=true | 'cairn recover inspect DATA-DIR'
        several advertised subnets | TALOS | initial-advertise-peer-urls=https://10.0.0.1:2380,https://10.1.0.1:2380 | keep the one
        another member with several | TALOS | initial-cluster=a=https://10.0.0.1:2380,b=https://h:1,b=https://i:1 | one peer URL
        auth.peer.useAutoTLS | BITNAMI | peer-auto-tls=true | make certificates with 'cairn cert'
        metrics over TLS | KUBEADM | listen-metrics-urls=https://10.0.0.1:2381 | write http://
        requests above 10 MiB | KUBESPRAY | max-request-bytes=33554432 | must be 1024 to 10485760
        discovery by DNS | KUBEADM | discovery-srv=example.com | list the initial members in --initial-cluster
        HTTP without the TLS of gRPC | KUBEADM | listen-client-http-urls=http://10.0.0.1:2382 | would serve gRPC too
        HTTP where gRPC is not | KUBEADM | listen-client-http-urls=https://0.0.0.0:2382 | would serve gRPC too
        a later start on a lost disk | TALOS | initial-cluster-state=existing | /var/lib/etcd holds no member
        """)
    void shouldRejectWhatItCannotHonor(String what, Installer installer, String setting, String advice) {
        String message = assertThrows(
                        ConfigException.class,
                        () -> read(installer, installer.initialCluster + " " + setting, Optional.empty()))
                .getMessage();
        assertTrue(message.contains(advice), message);
    }

    @Test
    void shouldListenWhereK3sExpectsHttp() throws Exception {
        assertTrue(read(Installer.K3S, Installer.K3S.initialCluster, Optional.empty())
                .api()
                .clients()
                .listenUrls()
                .contains("https://127.0.0.1:2382"));
    }

    /** Uses the list from hardening guides, which includes Go's short names and suites that Java 24 disabled. */
    @Test
    void shouldTakeTheCipherSuitesOfGo() throws Exception {
        String weak = "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA";
        String suites = "cipher-suites=TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305,TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305,"
                + "TLS_RSA_WITH_AES_256_GCM_SHA384," + weak;
        List<String> taken =
                read(Installer.KUBEADM, suites, Optional.empty()).tlsProtocols().cipherSuites();
        assertEquals(
                List.of("TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256", "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256"),
                taken.subList(0, 2));
        assertTrue(warnings.stream().anyMatch(line -> line.contains(weak + " is ignored")), warnings::toString);
        assertThrows(ConfigException.class, () -> read(Installer.KUBEADM, "cipher-suites=" + weak, Optional.empty()));
    }

    private PeerConfig read(Installer installer, String more, Optional<PersistedSettings> earlier)
            throws IOException, ConfigException {
        Stream<String> pairs = pairs(installer.form == Form.FILE ? more : installer.always + " " + more);
        String[] flags = {};
        Map<String, String> env = Map.of();
        switch (installer.form) {
            case FILE -> {
                String lines = pairs.map(pair -> pair.replaceFirst("=", ": ")).collect(Collectors.joining("\n"));
                flags = new String[] {
                    "--config-file=" + Files.writeString(folder.resolve("config"), installer.always + lines)
                };
            }
            case FLAGS -> flags = pairs.map(pair -> "--" + pair).toArray(String[]::new);
            case VARIABLES ->
                env = pairs.map(pair -> pair.split("=", 2))
                        .collect(Collectors.toMap(pair -> variable(pair[0]), pair -> pair[1], (first, last) -> last));
        }
        return PeerConfigReader.read(flags, env, warnings::add, directory -> earlier);
    }

    private static Stream<String> pairs(String text) {
        return Stream.of(text.split("\\s+")).filter(pair -> !pair.isEmpty());
    }

    private static String variable(String key) {
        return "ETCD_" + key.replace('-', '_').toUpperCase(Locale.ROOT);
    }
}
