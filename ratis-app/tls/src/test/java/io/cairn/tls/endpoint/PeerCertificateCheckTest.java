package io.cairn.tls.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.tls.Authority;
import io.cairn.tls.Authority.Issued;
import io.cairn.tls.Profile;
import io.cairn.tls.Profile.Use;
import io.cairn.tls.endpoint.TlsFiles.AllowedCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class PeerCertificateCheckTest {
    private static final String HOST = "127.0.0.1";
    private static final Duration DAY = Duration.ofDays(1);
    private static final Profile GOOD = Profile.ofPeer("port", List.of(HOST), DAY);

    private TestCertificates certificates;
    private TlsFiles files;
    private Issued old;
    private LiveCredentials live;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        certificates = new TestCertificates(directory);
        old = certificates.renew();
        TlsFiles any = certificates.withRevocations();
        AllowedCertificates allowed = new AllowedCertificates(Set.of("port"), Set.of());
        files = new TlsFiles(any.certificate(), any.key(), any.authorities(), any.revocations(), true, allowed, false);
        pollManually(LiveCredentials.forPeers(files, HOST));
    }

    /** In one case the new CA has the name of the trusted CA, "test", because a recreated CA often keeps its name. */
    @ParameterizedTest
    @ValueSource(strings = {"test", "next"})
    void shouldUseACertificateOfANewAuthorityOnlyOnceThatIsTrusted(String name) throws IOException {
        Authority next = Authority.create(name, DAY);
        Issued renewed = next.issue(GOOD);
        assertRenewalRejected(renewed, "no trusted CA has signed it");

        certificates.trust(certificates.authority(), next);

        assertLoaded(renewed);
    }

    @Test
    void shouldLoadAnAuthorityAndItsCertificateThatArriveTogether() throws IOException {
        Authority next = Authority.create("next", DAY);
        certificates.trust(next);
        assertLoaded(next.issue(GOOD));
    }

    @ParameterizedTest
    @CsvSource({"port, localhost, it is not valid for 127.0.0.1", "app, 127.0.0.1, common name 'app' is not allowed"})
    void shouldHoldBackACertificateWithOtherNames(String name, String host, String reason) throws IOException {
        assertRenewalRejected(issue(Profile.ofPeer(name, List.of(host), DAY)), reason);
    }

    @ParameterizedTest
    @EnumSource
    void shouldHoldBackACertificateForOneSideOfAConnection(Use use) throws IOException {
        assertRenewalRejected(
                issue(new Profile(GOOD.subject(), GOOD.hosts(), Set.of(use), GOOD.from(), GOOD.until())), "key usage");
    }

    @ParameterizedTest
    @CsvSource({"-P2D, it has expired", "P2D, it is not valid yet"})
    void shouldHoldBackACertificateForAnotherTime(Duration shift, String reason) throws IOException {
        assertRenewalRejected(
                issue(new Profile(
                        GOOD.subject(),
                        GOOD.hosts(),
                        GOOD.uses(),
                        GOOD.from().plus(shift),
                        GOOD.until().plus(shift))),
                reason);
    }

    @Test
    void shouldNeverKeepARevokedCertificate() throws IOException {
        certificates.revoke(old);
        assertLoaded(Authority.create("next", DAY).issue(GOOD));
    }

    @Test
    void shouldStopTrustingARemovedAuthorityEvenIfItIssuedTheOwnCertificate() throws IOException {
        Authority next = Authority.create("next", DAY);
        certificates.trust(next);

        live.poll();

        assertEquals(
                List.of(next.own().certificate()),
                List.of(live.current().trust().getAcceptedIssuers()));
    }

    @Test
    void shouldNotRequireAHostThatTheOldCertificateLacks() throws IOException {
        pollManually(LiveCredentials.forPeers(files, "elsewhere"));
        assertLoaded(issue(GOOD));
    }

    /** The client port's CAs verify client certificates. Clients may trust other CAs for the server's certificate. */
    @Test
    void shouldNotCheckAClientPortWithACertificateOfItsOwn(@TempDir Path other) throws IOException {
        certificates = new TestCertificates(other);
        pollManually(live.openClientPort(certificates.withClientCertificates(true)));
        assertLoaded(Authority.create("public", DAY).issue(GOOD));
    }

    @Test
    void shouldHoldBackOnAClientPortThatSharesTheCertificate() throws IOException {
        LiveCredentials peer = live;
        pollManually(peer.openClientPort(certificates.withoutClientCertificates()));
        Authority next = Authority.create("next", DAY);
        Issued renewed = next.issue(GOOD);
        assertRenewalRejected(renewed, "no trusted CA has signed it");

        certificates.trust(certificates.authority(), next);
        peer.poll();

        assertLoaded(renewed);
    }

    @Test
    void shouldWarnOfACertificateInUseThatLacksTheHost() {
        PeerCertificateCheck check = new PeerCertificateCheck(files, "elsewhere", Credentials::trust);
        assertTrue(check.rejection(live.current()).orElseThrow().endsWith("it is not valid for elsewhere"));
    }

    private void pollManually(LiveCredentials opened) {
        opened.close();
        live = opened;
    }

    private Issued issue(Profile profile) {
        return certificates.authority().issue(profile);
    }

    private void assertRenewalRejected(Issued renewed, String reason) throws IOException {
        certificates.install(renewed);
        live.poll();
        assertTrue(live.reloadError().contains(reason), live.reloadError());
        assertEquals(List.of(old.certificate()), live.current().chain());
    }

    private void assertLoaded(Issued renewed) throws IOException {
        certificates.install(renewed);
        live.poll();
        assertEquals("", live.reloadError());
        assertEquals(List.of(renewed.certificate()), live.current().chain());
    }

    @Test
    void shouldNotTakeAClientOfTheSameAuthorityForAPeer() throws Exception {
        TlsFiles anyName = certificates.withClientCertificates(false);
        X509Certificate[] client = {certificates.client("app").certificate()};
        X509Certificate[] peer = {issue(GOOD).certificate()};
        try (LiveCredentials peerPort = LiveCredentials.forPeers(anyName, HOST);
                LiveCredentials clientPort = peerPort.openClientPort(anyName)) {
            for (int round = 0; round < 2; round++) {
                assertThrows(CertificateException.class, () -> admit(peerPort, client));
                admit(peerPort, peer);
                admit(clientPort, client);
                certificates.renew();
                peerPort.poll();
                clientPort.poll();
            }
        }
    }

    private static void admit(LiveCredentials port, X509Certificate[] chain) throws CertificateException {
        port.current().trust().checkClientTrusted(chain, TlsEndpoint.ANY_KEY_EXCHANGE);
    }
}
