package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import io.cairn.tls.Authority;
import io.cairn.tls.Authority.Issued;
import io.cairn.tls.Pem;
import io.cairn.tls.Profile;
import io.cairn.tls.endpoint.TestCertificates;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS between peers, including a migration from plaintext. */
@Tag("slow")
class PeerTlsIT {
    private static final int READ_TIMEOUT_MILLIS = 30_000;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void shouldAcceptOnlyPeerCertificatesAndReloadRenewedOnes() throws Exception {
        Cluster cluster = clusters.of(3, directory).start();
        cluster.awaitLeader().client().put("plain", "1");
        cluster.peers().forEach(PeerProcess::terminate);
        cluster.peers().forEach(peer -> peer.exitCode(Await.LONG));

        TestCertificates certificates = new TestCertificates(directory);
        cluster.peers().forEach(peer -> peer.flags(flags(cluster)));
        cluster.peers().forEach(peer -> peer.start("--listen-peer-urls=" + secure(peer)));
        cluster.peers().forEach(PeerProcess::awaitReady);
        PeerProcess leader = cluster.awaitLeader();
        leader.client().put("secure", "1");

        assertTrue(opens(leader, certificates, certificates.renew()), "a peer");
        assertRefused(leader, certificates, null);
        assertRefused(leader, certificates, certificates.client("root"));

        Issued renewed = certificates.renew();
        for (PeerProcess peer : cluster.peers()) {
            Await.until(
                    peer.name() + " shows its new certificate",
                    () -> renewed.certificate().equals(shown(peer, certificates, renewed)));
        }
        // Force new handshakes, first between the remaining peers and then with the restarted peer.
        leader.kill();
        PeerProcess next = cluster.awaitLeader(cluster.others(leader).toArray(PeerProcess[]::new));
        next.client().put("renewed", "1");
        leader.start("--listen-peer-urls=" + secure(leader));
        leader.awaitReady();
        cluster.assertSameState();
    }

    @Test
    void shouldElectALeaderAfterARenewalWithAnAuthorityThatIsNotTrustedYet() throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        Cluster cluster = clusters.of(3, directory);
        cluster.peers().forEach(peer -> peer.flags(flags(cluster)));
        cluster.peers().forEach(peer -> peer.start("--listen-peer-urls=" + secure(peer)));
        cluster.peers().forEach(PeerProcess::awaitReady);
        Duration day = Duration.ofDays(1);
        Authority next = Authority.create("next", day);

        certificates.install(next.issue(Profile.ofPeer("port", List.of("127.0.0.1", "localhost"), day)));
        Await.until("all report the file", () -> cluster.peers().stream().allMatch(PeerTlsIT::reportsFailedReload));
        PeerProcess leader = cluster.awaitLeader();
        leader.kill();
        cluster.awaitLeader(cluster.others(leader).toArray(PeerProcess[]::new))
                .client()
                .put("old", "certificates");

        leader.start("--listen-peer-urls=" + secure(leader));
        Await.until("it warns at its start", () -> leader.logged().contains("with this peer's TLS settings"));
        certificates.trust(certificates.authority(), next);
        leader.awaitReady();
        Await.until("all have reloaded", () -> cluster.peers().stream().noneMatch(PeerTlsIT::reportsFailedReload));
        cluster.assertSameState();
    }

    private static boolean reportsFailedReload(PeerProcess peer) {
        return peer.status().getFindingsList().stream()
                .anyMatch(found -> found.getRule().equals("tls_reload_failed"));
    }

    /** The peer has connections in both directions before its certificate is revoked. */
    @Test
    void shouldStopSendingToAPeerWhoseCertificateIsRevoked() throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        certificates.revoke();
        Cluster cluster = clusters.of(3, directory);
        List<String> flags = flags(cluster);
        flags.add("--peer-crl-file=" + directory.resolve("crl.pem"));
        cluster.peers().forEach(peer -> peer.flags(flags));
        PeerProcess lost = cluster.peer(3);
        Issued own = certificates
                .authority()
                .issue(Profile.ofPeer("port", List.of("127.0.0.1", "localhost"), Duration.ofDays(1)));
        certificates.replace("lost.pem", Pem.text(List.of(own.certificate())));
        certificates.replace("lost.key", Pem.text(own.key()));
        cluster.others(lost).forEach(peer -> peer.start("--listen-peer-urls=" + secure(peer)));
        lost.start(
                "--listen-peer-urls=" + secure(lost),
                "--peer-cert-file=" + directory.resolve("lost.pem"),
                "--peer-key-file=" + directory.resolve("lost.key"));
        cluster.peers().forEach(PeerProcess::awaitReady);

        certificates.revoke(own);
        Await.until("it no longer knows a leader", () -> lost.status().getLeaderId() == 0);
        cluster.awaitLeader(cluster.others(lost).toArray(PeerProcess[]::new))
                .client()
                .put("without", "it");
    }

    private List<String> flags(Cluster cluster) {
        List<String> flags = new ArrayList<>();
        flags.add("--initial-cluster="
                + cluster.peers().stream()
                        .map(peer -> peer.name() + "=" + secure(peer))
                        .collect(Collectors.joining(",")));
        flags.add("--peer-cert-file=" + directory.resolve("port.pem"));
        flags.add("--peer-key-file=" + directory.resolve("port.key"));
        flags.add("--peer-trusted-ca-file=" + directory.resolve("ca.pem"));
        flags.add("--peer-cert-allowed-cn=port");
        return flags;
    }

    private static String secure(PeerProcess peer) {
        return peer.peerUrl().replace("http:", "https:");
    }

    private static SSLSocket connect(PeerProcess peer, TestCertificates certificates, @Nullable Issued shown)
            throws IOException {
        URI url = URI.create(peer.peerUrl());
        SSLSocket socket =
                (SSLSocket) certificates.context(shown).getSocketFactory().createSocket(url.getHost(), url.getPort());
        socket.setSoTimeout(READ_TIMEOUT_MILLIS);
        return socket;
    }

    /** Returns whether the port accepts the certificate. A port sends its connection preface only if it does. */
    private static boolean opens(PeerProcess peer, TestCertificates certificates, @Nullable Issued shown)
            throws IOException {
        try (SSLSocket socket = connect(peer, certificates, shown)) {
            socket.startHandshake();
            return socket.getInputStream().read() >= 0;
        }
    }

    private static void assertRefused(PeerProcess peer, TestCertificates certificates, @Nullable Issued shown) {
        assertThrows(SSLException.class, () -> opens(peer, certificates, shown));
    }

    private static @Nullable Object shown(PeerProcess peer, TestCertificates certificates, Issued own) {
        try (SSLSocket socket = connect(peer, certificates, own)) {
            socket.startHandshake();
            return socket.getSession().getPeerCertificates()[0];
        } catch (IOException notNow) {
            return null;
        }
    }
}
