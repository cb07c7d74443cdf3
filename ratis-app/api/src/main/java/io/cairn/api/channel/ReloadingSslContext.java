package io.cairn.api.channel;

import io.grpc.netty.GrpcSslContexts;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rereads the TLS files for every new connection, so that a running client picks up a renewed certificate or CA. While
 * a file is missing or partly written, its last valid contents are used. Thread-safe.
 */
final class ReloadingSslContext extends SslContext {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadingSslContext.class);

    private final Tls files;
    private @Nullable List<X509Certificate> authorities;
    private @Nullable ClientCertificate certificate;
    private volatile SslContext context;
    private String lastFault = "";

    /** @throws IllegalArgumentException if a file is missing or invalid */
    ReloadingSslContext(Tls files) {
        this.files = files;
        try {
            authorities = readAuthorities();
            certificate = readCertificate();
            context = build(authorities, certificate);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private @Nullable List<X509Certificate> readAuthorities() throws IOException {
        return files.skipsVerification() || files.authorities() == null
                ? null
                : PemFile.read(files.authorities()).certificates();
    }

    private @Nullable ClientCertificate readCertificate() throws IOException {
        return files.certificate() == null || files.key() == null
                ? null
                : ClientCertificate.read(files.certificate(), files.key());
    }

    private SslContext build(@Nullable List<X509Certificate> trusted, @Nullable ClientCertificate own)
            throws SSLException {
        SslContextBuilder builder = GrpcSslContexts.forClient();
        if (files.skipsVerification()) {
            builder.trustManager(InsecureTrustManagerFactory.INSTANCE);
        } else {
            builder.trustManager(new UnderscoreHostTrust(trusted));
        }
        if (own != null) {
            builder.keyManager(own.key(), own.chain());
        }
        return builder.build();
    }

    /**
     * Returns the context for the current files. A new context has no TLS sessions to resume, so the next handshake
     * presents the new certificate.
     */
    private synchronized SslContext reloaded() {
        String fault = "";
        try {
            use(readAuthorities(), certificate);
        } catch (IOException e) {
            fault += e.getMessage() + "; ";
        }
        try {
            use(authorities, readCertificate());
        } catch (IOException e) {
            fault += e.getMessage() + "; ";
        }
        if (!fault.isEmpty() && !fault.equals(lastFault)) {
            LOG.warn("{}using the previous contents", fault);
        }
        lastFault = fault;
        return context;
    }

    private void use(@Nullable List<X509Certificate> trusted, @Nullable ClientCertificate own) throws SSLException {
        if (!Objects.equals(trusted, authorities) || !Objects.equals(own, certificate)) {
            context = build(trusted, own);
            authorities = trusted;
            certificate = own;
        }
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return reloaded().newEngine(allocator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
        return reloaded().newEngine(allocator, host, port);
    }

    @Override
    public boolean isClient() {
        return true;
    }

    @Override
    public List<String> cipherSuites() {
        return context.cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // Abstract in Netty, and gRPC calls it.
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return context.applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
        return context.sessionContext();
    }
}
