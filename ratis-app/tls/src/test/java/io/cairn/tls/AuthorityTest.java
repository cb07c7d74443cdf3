package io.cairn.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.security.KeyStore;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class AuthorityTest {
    private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
    private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

    private final Authority authority = Authority.create("small, but \"fine\"", Duration.ofDays(1));

    @Test
    void shouldIssueCertificatesThatVerifyAgainstItsOwn() throws Exception {
        X509Certificate peer = authority
                .issue(Profile.ofPeer("n1", List.of("10.0.0.1", "fe80::1", "n1.example"), Duration.ofHours(1)))
                .certificate();
        validate(peer);
        assertEquals(Set.of(SERVER_AUTH, CLIENT_AUTH), Set.copyOf(peer.getExtendedKeyUsage()));
        assertEquals(
                Set.of("10.0.0.1", "fe80:0:0:0:0:0:0:1", "n1.example"),
                peer.getSubjectAlternativeNames().stream()
                        .map(name -> name.get(1))
                        .collect(Collectors.toSet()));
    }

    /** The certificate identifies its owner and carries no server names. */
    @Test
    void shouldMakeCertificatesThatAreForClientsOnly() throws Exception {
        X509Certificate client =
                authority.issue(Profile.ofClient("a,b=c", Duration.ofHours(1))).certificate();
        validate(client);
        assertEquals(List.of(CLIENT_AUTH), client.getExtendedKeyUsage());
        assertNull(client.getSubjectAlternativeNames());
        assertEquals("CN=a\\,b\\=c", client.getSubjectX500Principal().getName());
        assertEquals(
                "O=Cairn client",
                authority
                        .issue(Profile.ofClient("", Duration.ofHours(1)))
                        .certificate()
                        .getSubjectX500Principal()
                        .getName());
    }

    private void validate(X509Certificate certificate) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        trusted.setCertificateEntry("ca", authority.own().certificate());
        PKIXParameters parameters = new PKIXParameters(trusted);
        parameters.setRevocationEnabled(false);
        CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(List.of(certificate)), parameters);
    }
}
