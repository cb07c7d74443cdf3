package io.cairn.api.channel;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which connections of a client use TLS, based only on the user's settings. This class builds all of the
 * client's channels to peers. A URL that a server has returned can raise the security of a connection, but never lower
 * it. Thread-safe.
 */
public final class TransportSecurity {
    private final @Nullable SslContext configured;
    private final boolean enabled;

    /** The addresses that the user has listed without TLS. */
    private final Set<String> plaintext;

    private final boolean allPlaintext;

    /**
     * @param endpoints the endpoints that the user has listed
     * @param tls the user's TLS settings; null to verify {@code https://} endpoints against the system trust store
     */
    public TransportSecurity(List<Endpoint> endpoints, @Nullable SslContext tls) {
        configured = tls;
        Predicate<Endpoint> listedWithTls = endpoint -> endpoint.isSecure(tls != null);
        plaintext = endpoints.stream()
                .filter(listedWithTls.negate())
                .map(Endpoint::address)
                .collect(Collectors.toUnmodifiableSet());
        allPlaintext = endpoints.stream().noneMatch(listedWithTls);
        enabled = tls != null || !allPlaintext;
    }

    /** Returns whether the user has configured TLS or listed an {@code https://} endpoint. */
    public boolean isEnabled() {
        return enabled;
    }

    /**
     * Returns whether a connection to this endpoint uses TLS. An endpoint without a scheme uses TLS if TLS is enabled,
     * unless the user has listed its address as plaintext.
     */
    public boolean usesTls(Endpoint endpoint) {
        return endpoint.isSecure(configured != null || enabled && !plaintext.contains(endpoint.address()));
    }

    /**
     * Returns whether the client may connect to this endpoint. If any listed endpoint uses TLS, plaintext is allowed
     * only for addresses that the user has listed as plaintext.
     */
    public boolean allows(Endpoint endpoint) {
        return allPlaintext || usesTls(endpoint) || plaintext.contains(endpoint.address());
    }

    /**
     * Returns a builder for a channel to the endpoint.
     *
     * @throws IllegalArgumentException if the endpoint is not {@linkplain #allows allowed}
     */
    public NettyChannelBuilder channel(Endpoint endpoint) {
        if (!allows(endpoint)) {
            throw new IllegalArgumentException("refusing to connect to " + endpoint.text()
                    + " without TLS; list the member's https:// URL among the endpoints, and leave out"
                    + " --cluster if the command has it");
        }
        NettyChannelBuilder builder = endpoint.channel();
        return (usesTls(endpoint)
                        ? builder.sslContext(configured == null ? Tls.DEFAULT.context() : configured)
                        : builder.usePlaintext())
                // Peers are addressed directly: no proxies and no service configuration from DNS.
                .proxyDetector(address -> null)
                .disableServiceConfigLookUp();
    }
}
