package io.cairn.consensus.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Await;
import io.cairn.tls.Authority.Issued;
import io.cairn.tls.endpoint.LiveCredentials;
import io.cairn.tls.endpoint.TestCertificates;
import io.cairn.tls.endpoint.TlsEndpoint;
import io.cairn.tls.endpoint.TlsProtocols;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TransportTlsIT {
    private TestCertificates certificates;
    private Issued shown;

    @BeforeEach
    void issue(@TempDir Path directory) throws IOException {
        certificates = new TestCertificates(directory);
        shown = certificates.renew();
    }

    /** Only one side has the revocation list, so either side must be able to close the connection. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCloseAnOpenConnectionOnRevocation(boolean portHasTheList) throws IOException {
        try (LiveCredentials strict = LiveCredentials.forPeers(certificates.withRevocations(), "127.0.0.1");
                LiveCredentials other =
                        LiveCredentials.forPeers(certificates.withClientCertificates(false), "127.0.0.1");
                PeerPort port = echo("127.0.0.1", portHasTheList ? strict : other);
                PeerTransport transport = new PeerTransport("test", tls(portHasTheList ? other : strict))) {
            assertTrue(reaches(transport, "127.0.0.1", port));
            certificates.revoke(shown);
            Await.until("the connection is closed", () -> !reaches(transport, "127.0.0.1", port));
            assertFalse(reaches(transport, "127.0.0.1", port));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCloseAnOpenConnectionWhenItsAuthorityIsRemoved(boolean portRemovesIt) throws IOException {
        LiveCredentials old = LiveCredentials.forPeers(certificates.withClientCertificates(false), "127.0.0.1");
        // Closed credentials no longer reload their files.
        old.close();
        try (LiveCredentials live = LiveCredentials.forPeers(certificates.withRevocations(), "127.0.0.1");
                PeerPort port = echo("127.0.0.1", portRemovesIt ? live : old);
                PeerTransport transport = new PeerTransport("test", tls(portRemovesIt ? old : live))) {
            assertTrue(reaches(transport, "127.0.0.1", port));

            certificates.changeAuthority();
            certificates.removeOldAuthority();

            Await.until("the connection is closed", () -> !reaches(transport, "127.0.0.1", port));
        }
    }

    @Test
    void shouldRejectACertificateForAnotherHost() throws IOException {
        try (LiveCredentials both = LiveCredentials.forPeers(certificates.withClientCertificates(false), "127.0.0.1");
                PeerPort named = echo("127.0.0.1", both);
                PeerPort unnamed = echo("127.0.0.2", both);
                PeerTransport transport = new PeerTransport("test", tls(both));
                PeerTransport plain = new PeerTransport("test", null)) {
            assertTrue(reaches(transport, "localhost", named));
            assertFalse(reaches(transport, "127.0.0.2", unnamed));
            assertFalse(reaches(plain, "localhost", named));
        }
    }

    @Test
    void shouldRejectATlsVersionThatThePortDoesNotOffer() throws IOException {
        try (LiveCredentials both = LiveCredentials.forPeers(certificates.withClientCertificates(false), "127.0.0.1");
                PeerPort port = echo("127.0.0.1", only("TLSv1.3", both));
                PeerTransport same = new PeerTransport("test", only("TLSv1.3", both));
                PeerTransport older = new PeerTransport("test", only("TLSv1.2", both))) {
            assertTrue(reaches(same, "localhost", port));
            assertFalse(reaches(older, "localhost", port));
        }
    }

    private static TlsEndpoint only(String version, LiveCredentials credentials) {
        return TlsEndpoint.forPeers(credentials, new TlsProtocols(List.of(version), List.of()));
    }

    private static TlsEndpoint tls(LiveCredentials credentials) {
        return TlsEndpoint.forPeers(credentials, TlsProtocols.ALL);
    }

    private static PeerPort echo(String host, LiveCredentials credentials) throws IOException {
        return echo(host, tls(credentials));
    }

    private static PeerPort echo(String host, TlsEndpoint tls) throws IOException {
        return new PeerPort(
                new InetSocketAddress(host, 0),
                tls,
                () -> (method, request) -> CompletableFuture.completedFuture(request));
    }

    private static boolean reaches(PeerTransport transport, String host, PeerPort port) {
        return transport
                .call(host + ":" + port.port(), new byte[1], Await.LONG, true)
                .handle((response, failure) -> failure == null)
                .join();
    }
}
