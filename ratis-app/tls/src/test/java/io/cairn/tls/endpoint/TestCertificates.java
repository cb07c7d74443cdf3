package io.cairn.tls.endpoint;

import io.cairn.tls.Authority;
import io.cairn.tls.Authority.Issued;
import io.cairn.tls.Pem;
import io.cairn.tls.Profile;
import io.cairn.tls.endpoint.TlsFiles.AllowedCertificates;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** A test CA and the TLS files for a loopback port. */
public final class TestCertificates {
    private static final Duration VALID = Duration.ofDays(30);

    private final Path directory;
    private Authority authority = Authority.create("test", VALID);

    /** @param directory where port.pem, port.key and ca.pem are written */
    public TestCertificates(Path directory) throws IOException {
        this.directory = directory;
        trust(authority);
        renew();
    }

    public Authority authority() {
        return authority;
    }

    /** Switches to a new CA; ca.pem then lists the old and the new CA, as during a CA rotation. */
    public void changeAuthority() throws IOException {
        Authority next = Authority.create("next", VALID);
        trust(next, authority);
        authority = next;
    }

    /** Ends a CA rotation. */
    public void removeOldAuthority() throws IOException {
        trust(authority);
    }

    /** A new certificate and key for the port. */
    public Issued renew() throws IOException {
        return renew(VALID);
    }

    /** Renews the port's certificate with the given validity, counted from now. */
    public Issued renew(Duration validity) throws IOException {
        Issued port = authority.issue(Profile.ofPeer("port", List.of("127.0.0.1", "localhost"), validity));
        install(port);
        return port;
    }

    /** Replaces the port's certificate and key. */
    public void install(Issued port) throws IOException {
        replace("port.pem", Pem.text(List.of(port.certificate())));
        replace("port.key", Pem.text(port.key()));
    }

    /** Replaces the file of CAs. */
    public void trust(Authority... authorities) throws IOException {
        replace(
                "ca.pem",
                Pem.text(
                        Stream.of(authorities).map(ca -> ca.own().certificate()).toList()));
    }

    /** Replaces the file atomically, so it is never seen half written. */
    public void replace(String name, String text) throws IOException {
        Path next = Files.writeString(directory.resolve(name + ".new"), text);
        Files.move(next, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    public TlsFiles withoutClientCertificates() {
        return new TlsFiles(
                directory.resolve("port.pem"),
                directory.resolve("port.key"),
                null,
                null,
                false,
                AllowedCertificates.ANY,
                false);
    }

    public TlsFiles withClientCertificates(boolean clientCertAuth) {
        return new TlsFiles(
                directory.resolve("port.pem"),
                directory.resolve("port.key"),
                directory.resolve("ca.pem"),
                null,
                clientCertAuth,
                AllowedCertificates.ANY,
                false);
    }

    /** Returns TLS files that include an empty revocation list. See {@link #revoke}. */
    public TlsFiles withRevocations() throws IOException {
        revoke();
        TlsFiles files = withClientCertificates(false);
        return new TlsFiles(
                files.certificate(),
                files.key(),
                files.authorities(),
                directory.resolve("crl.pem"),
                false,
                AllowedCertificates.ANY,
                false);
    }

    /** Revokes exactly these certificates, replacing the previous list. */
    public void revoke(Issued... revoked) throws IOException {
        List<BigInteger> numbers = Stream.of(revoked)
                .map(issued -> issued.certificate().getSerialNumber())
                .toList();
        replace("crl.pem", Pem.text(authority.revoke(numbers, VALID)));
    }

    public Issued client(String user) {
        return authority.issue(Profile.ofClient(user, VALID));
    }

    /** For clients that trust this authority. */
    public SslContextBuilder forClient(@Nullable Issued shown) {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(authority.own().certificate());
        return shown == null ? builder : builder.keyManager(shown.key(), shown.certificate());
    }

    /** Like {@link #forClient}, for clients that use the JDK's TLS API. */
    public SSLContext context(@Nullable Issued shown) throws IOException {
        return ((JdkSslContext) forClient(shown).build()).context();
    }

    /** For clients that inspect a port's certificate regardless of its issuer. */
    public SSLContext contextThatTrustsAll(Issued shown) throws IOException {
        return ((JdkSslContext) forClient(shown)
                        .trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .build())
                .context();
    }
}
