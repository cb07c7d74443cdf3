package io.cairn.tls.endpoint;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.tls.Authority;
import io.cairn.tls.Pem;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class RevocationsTest {
    @Test
    void shouldReadEveryListHoweverTheFileWasSaved() throws Exception {
        Duration valid = Duration.ofHours(1);
        Authority authority = Authority.create("test", valid);
        X509Certificate revoked = authority.own().certificate();
        X509CRL list = authority.revoke(List.of(revoked.getSerialNumber()), valid);
        String other = Pem.text(authority.revoke(List.of(BigInteger.ONE), valid));

        for (byte[] file : List.of(
                list.getEncoded(),
                (other.strip() + Pem.text(list)).getBytes(StandardCharsets.UTF_8),
                ("\uFEFF" + Pem.text(list) + other).getBytes(StandardCharsets.UTF_8))) {
            Revocations revocations = Revocations.read(file, List.of(revoked), null);
            assertThrows(CertificateException.class, () -> revocations.check(new X509Certificate[] {revoked}));
        }
    }
}
