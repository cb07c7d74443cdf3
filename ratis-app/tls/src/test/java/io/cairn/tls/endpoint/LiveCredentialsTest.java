package io.cairn.tls.endpoint;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.tls.Authority;
import io.cairn.tls.Authority.Issued;
import io.cairn.tls.Pem;
import io.cairn.tls.Profile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class LiveCredentialsTest {

    @TempDir
    Path directory;

    private TestCertificates certificates;

    @BeforeEach
    void write() throws IOException {
        certificates = new TestCertificates(directory);
    }

    @Test
    void shouldReloadOnlyAMatchingCertificateAndKey() throws Exception {
        try (LiveCredentials live = LiveCredentials.forClients(certificates.withClientCertificates(false))) {
            X509Certificate old = live.current().chain().get(0);
            assertEquals(30, live.daysLeft(), 0.1);
            Issued next = certificates.client("next");
            certificates.replace("port.pem", Pem.text(List.of(next.certificate())));
            live.poll();
            assertTrue(live.reloadError().contains("private key does not match public key"));
            assertEquals(old, live.current().chain().get(0));
            certificates.replace("port.key", Pem.text(next.key()));
            live.poll();
            assertTrue(live.current().chain().get(0).equals(next.certificate()));
            live.poll();
            assertTrue(live.reloadError().isEmpty());
            Files.delete(directory.resolve("ca.pem"));
            live.poll();
            assertTrue(live.reloadError().endsWith("ca.pem: no such file"));
            assertEquals(next.certificate(), live.current().chain().get(0));
        }
    }

    @Test
    void shouldFindAShortLivedCertificateDueOnlyInTheLastQuarterOfItsLifetime() throws Exception {
        try (LiveCredentials live = LiveCredentials.forClients(certificates.withClientCertificates(false))) {
            assertFalse(live.isDueForRenewal(Instant.now().plus(Duration.ofDays(22))));
            assertTrue(live.isDueForRenewal(Instant.now().plus(Duration.ofDays(23))));
        }
    }

    @Test
    void shouldFindALongLivedCertificateDueOnlyInItsLastTwoWeeks() throws Exception {
        certificates.renew(Duration.ofDays(365));
        try (LiveCredentials live = LiveCredentials.forClients(certificates.withoutClientCertificates())) {
            assertFalse(live.isDueForRenewal(Instant.now().plus(Duration.ofDays(350))));
            assertTrue(live.isDueForRenewal(Instant.now().plus(Duration.ofDays(352))));
        }
    }

    @Test
    void shouldLiftNoRevocationForAListOfAnotherAuthority() throws Exception {
        TlsFiles files = certificates.withRevocations();
        Issued lost = certificates.client("lost");
        certificates.revoke(lost);
        try (LiveCredentials live = LiveCredentials.forClients(files)) {
            Duration day = Duration.ofDays(1);
            certificates.replace(
                    "crl.pem", Pem.text(Authority.create("test", day).revoke(List.of(), day)));

            live.poll();
            assertTrue(!live.current().revocations().verified());
            X509Certificate[] chain = {lost.certificate()};
            assertThrows(
                    CertificateException.class, () -> live.current().trust().checkClientTrusted(chain, "EC"));
        }
    }

    @Test
    void shouldNameTheInvalidFileAtStart() throws IOException {
        TlsFiles files = certificates.withClientCertificates(true);
        certificates.replace("port.key", Pem.text(certificates.client("other").key()));
        assertRejected(files, "port.key: private key does not match public key of " + files.certificate());
        certificates.replace("port.key", "");
        assertRejected(files, "port.key: no PEM private key found");
        certificates.renew();
        certificates.replace("ca.pem", "nothing");
        assertRejected(files, "ca.pem: no PEM certificate found");
        Files.delete(directory.resolve("port.pem"));
        assertRejected(files, "port.pem: no such file");
    }

    private void assertRejected(TlsFiles files, String message) {
        assertEquals(
                directory + "/" + message,
                assertThrows(IOException.class, () -> LiveCredentials.forClients(files))
                        .getMessage());
    }

    @Test
    void shouldFindAnExpiringAuthorityUntilThePortHasACertificateOfAnother() throws Exception {
        Instant later = Instant.now().plus(Duration.ofDays(29));
        certificates.renew(Duration.ofDays(365));
        try (LiveCredentials live = LiveCredentials.forClients(certificates.withClientCertificates(false))) {
            assertEquals(30, live.daysLeft(), 0.1);
            assertTrue(live.isDueForRenewal(later));

            Authority next = Authority.create("test", Duration.ofDays(400));
            certificates.trust(certificates.authority(), next);
            live.poll();
            assertTrue(live.isDueForRenewal(later));

            certificates.install(next.issue(Profile.ofPeer("port", List.of("127.0.0.1"), Duration.ofDays(365))));
            live.poll();
            assertEquals(365, live.daysLeft(), 0.1);
        }
    }
}
