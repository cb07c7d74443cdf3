package io.cairn.tls.endpoint;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.tls.Authority;
import io.cairn.tls.Profile;
import io.cairn.tls.endpoint.TlsFiles.AllowedCertificates;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AllowedHostsTest {
    private static final Duration VALID = Duration.ofDays(1);
    private static final Authority AUTHORITY = Authority.create("test", VALID);

    private static void check(String allowed, String... hosts) throws CertificateException {
        X509Certificate certificate =
                AUTHORITY.issue(Profile.ofPeer("n1", List.of(hosts), VALID)).certificate();
        new AllowedHosts(Set.of(allowed, "other.example")).check(new X509Certificate[] {certificate});
    }

    @ParameterizedTest
    @CsvSource({
        "db1.example.com, db1.example.com",
        "DB1.example.com, db1.EXAMPLE.com",
        "db1.example.com, *.example.com",
        "10.0.0.7, 10.0.0.7",
        "2001:db8::7, 2001:db8:0:0:0:0:0:7",
    })
    void shouldAcceptACertificateForAnAllowedHost(String allowed, String host) {
        assertDoesNotThrow(() -> check(allowed, "unrelated", host));
    }

    @ParameterizedTest
    @CsvSource({
        "db1.example.com, db2.example.com",
        "example.com, *.example.com",
        "a.db1.example.com, *.example.com",
        "10.0.0.7, 10.0.0.70",
    })
    void shouldRejectAllOthers(String allowed, String host) {
        String why = assertThrows(CertificateException.class, () -> check(allowed, host))
                .getMessage();
        assertTrue(why.contains("CN=n1"), why);
    }

    /**
     * The JDK rejects host names with an underscore, so peers verify such names themselves.
     * scripts/dev/test/host-names.sh runs a cluster with such names.
     */
    @Test
    void shouldVerifyAPeerWhoseNameHasAnUnderscore(@TempDir Path directory) throws Exception {
        TestCertificates files = new TestCertificates(directory);
        Profile profile = Profile.ofPeer("n1", List.of("shop_1"), VALID);
        X509Certificate[] own = {files.authority().issue(profile).certificate()};
        X509Certificate[] foreign = {AUTHORITY.issue(profile).certificate()};
        X509ExtendedTrustManager trust = Credentials.of(
                        TlsContents.of(files.withClientCertificates(false)), AllowedCertificates.ANY, null)
                .trust();
        trust.checkServerTrusted(own, "UNKNOWN", engine("shop_1"));
        assertThrows(CertificateException.class, () -> trust.checkServerTrusted(own, "UNKNOWN", engine("shop_2")));
        assertThrows(CertificateException.class, () -> trust.checkServerTrusted(foreign, "UNKNOWN", engine("shop_1")));
    }

    private static SSLEngine engine(String host) throws NoSuchAlgorithmException {
        return SSLContext.getDefault().createSSLEngine(host, 2380);
    }

    @Test
    void shouldRejectACertificateForNoHost() {
        assertThrows(CertificateException.class, () -> check("n1"));
    }
}
