package io.cairn.tls.endpoint;

import io.cairn.common.WarningThrottle;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ApplicationProtocolConfig.Protocol;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectedListenerFailureBehavior;
import io.netty.handler.ssl.ApplicationProtocolConfig.SelectorFailureBehavior;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import java.security.PublicKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** TLS for the connections of one port, and for those that a peer opens to other peers. Thread-safe. */
public final class TlsEndpoint {
    /** The timeout of a TLS handshake, which is the same as in etcd. */
    private static final long HANDSHAKE_SECONDS = 10;

    /**
     * The ALPN protocols. Their order matters: a client that offers both, like curl, wants JSON, which is served over
     * HTTP/1 only. gRPC clients offer only HTTP/2.
     */
    private static final ApplicationProtocolConfig APPLICATIONS = new ApplicationProtocolConfig(
            Protocol.ALPN,
            SelectorFailureBehavior.NO_ADVERTISE,
            SelectedListenerFailureBehavior.ACCEPT,
            "http/1.1",
            "h2");

    /** The JDK's name for the key exchange of TLS 1.3, which is independent of the certificate. */
    static final String ANY_KEY_EXCHANGE = "UNKNOWN";

    private static final int P_384_BITS = 384;

    /** The TLS 1.2 suites that BoringSSL is sure to support. Given other suites, it would silently offer none. */
    private static final Pattern BORINGSSL_SUITE = Pattern.compile("TLS_ECDHE_.*_(GCM|POLY1305)_.*");

    private static final Logger LOG = LoggerFactory.getLogger(TlsEndpoint.class);
    private static final WarningThrottle THROTTLE = new WarningThrottle();

    private final LiveCredentials credentials;
    private final TlsProtocols protocols;
    private final long resumeSeconds;
    private final Map<Channel, Remote> remotes = new ConcurrentHashMap<>();
    private final Context server = new Context(this::serverSide);
    private final Context client = new Context(this::clientSide);

    /**
     * A TLS context and the credentials that it was built from. TLS sessions resume only within one context, so a new
     * context revalidates all clients.
     */
    private record Cached(Credentials of, SslContext context) {}

    /** The other side of an open connection. */
    private record Remote(X509Certificate[] chain, boolean isServer) {}

    /**
     * Creates an endpoint for peer connections, whose sessions can be resumed for only 1 s, the minimum. A resumed
     * session presents no certificate, so it would readmit a peer whose certificate has expired.
     */
    public static TlsEndpoint forPeers(LiveCredentials credentials, TlsProtocols protocols) {
        return new TlsEndpoint(credentials, protocols, 1);
    }

    public TlsEndpoint(LiveCredentials credentials, TlsProtocols protocols) {
        this(credentials, protocols, 0);
    }

    /** @param resumeSeconds how long a session can be resumed; 0 for the library's default */
    private TlsEndpoint(LiveCredentials credentials, TlsProtocols protocols, long resumeSeconds) {
        this.resumeSeconds = resumeSeconds;
        this.credentials = credentials;
        this.protocols = protocols;
        credentials.onChange(this::closeUntrusted);
    }

    /** Returns whether the common name of a client's certificate is the client's user name. */
    public boolean clientCertAuth() {
        return credentials.clientCertAuth();
    }

    /** Creates the handler for an accepted connection. */
    public SslHandler serverHandler(ByteBufAllocator allocator) throws SSLException {
        return timed(server.current().newHandler(allocator));
    }

    /** Creates the handler for an outgoing connection. The server's certificate must be valid for the host. */
    public SslHandler clientHandler(ByteBufAllocator allocator, String host, int port) throws SSLException {
        return timed(client.current().newHandler(allocator, host, port));
    }

    private static SslHandler timed(SslHandler handler) {
        handler.setHandshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
        return handler;
    }

    /** Adds the handler to a connection, and calls {@link #connected} after its handshake. */
    public void secure(Channel connection, SslHandler handler) {
        handler.handshakeFuture().addListener(handshake -> {
            if (handshake.isSuccess()) {
                connected(connection, handler.engine());
            }
        });
        connection.pipeline().addFirst(handler);
    }

    /**
     * Records the other side's certificate chain, so that its connection is closed once the chain is no longer trusted.
     */
    public void connected(Channel connection, SSLEngine engine) {
        Remote remote;
        try {
            remote = new Remote(Revocations.peerChain(engine.getSession()), engine.getUseClientMode());
        } catch (SSLPeerUnverifiedException noCertificate) {
            return;
        }
        remotes.put(connection, remote);
        connection.closeFuture().addListener(closed -> remotes.remove(connection));
        // The files may have changed since the handshake checked them.
        closeIfUntrusted(connection, remote, true);
    }

    /**
     * Closes connections that are no longer trusted. Revalidates chains only if a CA was removed: a routine renewal
     * must not close connections that have outlived their certificate.
     */
    private void closeUntrusted(Credentials before) {
        boolean removed = !List.of(credentials.current().trust().getAcceptedIssuers())
                .containsAll(List.of(before.trust().getAcceptedIssuers()));
        remotes.forEach((connection, remote) -> closeIfUntrusted(connection, remote, removed));
    }

    private void closeIfUntrusted(Channel connection, Remote remote, boolean validate) {
        Credentials current = credentials.current();
        try {
            if (validate && remote.isServer()) {
                current.trust().checkServerTrusted(remote.chain(), ANY_KEY_EXCHANGE);
            } else if (validate) {
                current.trust().checkClientTrusted(remote.chain(), ANY_KEY_EXCHANGE);
            } else if (current.revocations() != null) {
                current.revocations().check(remote.chain());
            }
        } catch (CertificateException untrusted) {
            THROTTLE.log(
                    LOG::warn,
                    "closed the connection of " + connection.remoteAddress() + ": " + untrusted.getMessage());
            abort(connection);
        }
    }

    /**
     * Closes the connection, bypassing its handlers: HTTP/2 would wait for open streams to end, and TLS for the other
     * side to read.
     */
    private static void abort(Channel connection) {
        ChannelHandlerContext first = connection.pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }

    /** The server's or the client's TLS context, rebuilt when the credentials change. */
    private final class Context {
        private final Function<Credentials, SslContextBuilder> side;
        private volatile @Nullable Cached cached;

        Context(Function<Credentials, SslContextBuilder> side) {
            this.side = side;
        }

        SslContext current() throws SSLException {
            Credentials current = credentials.current();
            Cached last = cached;
            if (last == null || !last.of().equals(current)) {
                last = new Cached(current, build(current));
                cached = last;
            }
            return last.context();
        }

        private SslContext build(Credentials current) throws SSLException {
            return side.apply(current)
                    .trustManager(current.trust())
                    .sessionTimeout(resumeSeconds)
                    .sslProvider(provider(current))
                    .protocols(protocols.versions())
                    .ciphers(cipherSuites(), SupportedCipherSuiteFilter.INSTANCE)
                    .build();
        }
    }

    private SslContextBuilder serverSide(Credentials current) {
        return SslContextBuilder.forServer(current.keys())
                .clientAuth(credentials.requiresCertificate() ? ClientAuth.REQUIRE : ClientAuth.NONE)
                .applicationProtocolConfig(APPLICATIONS);
    }

    private SslContextBuilder clientSide(Credentials current) {
        return SslContextBuilder.forClient().keyManager(current.keys()).endpointIdentificationAlgorithm("HTTPS");
    }

    /**
     * Selects the TLS provider. BoringSSL is faster, especially after startup, but supports fewer cipher suites and key
     * types than Go's TLS and the JDK's.
     */
    private SslProvider provider(Credentials current) {
        Stream<X509Certificate> certificates = credentials.requiresCertificate()
                ? Stream.concat(
                        current.chain().stream(), Stream.of(current.trust().getAcceptedIssuers()))
                : current.chain().stream();
        boolean supported = OpenSsl.isAvailable()
                && protocols.cipherSuites().stream().allMatch(BORINGSSL_SUITE.asMatchPredicate())
                && certificates.map(Certificate::getPublicKey).allMatch(TlsEndpoint::isSupported);
        return supported ? SslProvider.OPENSSL : SslProvider.JDK;
    }

    /** Returns whether BoringSSL accepts signatures by such a key: RSA, or a curve of at most 384 bits. */
    private static boolean isSupported(PublicKey key) {
        return key instanceof RSAPublicKey
                || key instanceof ECPublicKey curve
                        && curve.getParams().getCurve().getField().getFieldSize() <= P_384_BITS;
    }

    /**
     * Returns the cipher suites to enable. As in Go, the TLS 1.3 suites are all secure and not configurable. Their
     * names lack {@code _WITH_}, which in older suites follows the name of the key exchange.
     */
    private List<String> cipherSuites() {
        if (protocols.cipherSuites().isEmpty()) {
            return Http2SecurityUtil.CIPHERS;
        }
        Stream<String> newer = protocols.versions().contains("TLSv1.3")
                ? Http2SecurityUtil.CIPHERS.stream().filter(suite -> !suite.contains("_WITH_"))
                : Stream.empty();
        return Stream.concat(newer, protocols.cipherSuites().stream()).toList();
    }
}
