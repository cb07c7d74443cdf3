package io.cairn.api.channel;

import io.grpc.netty.NettyChannelBuilder;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;

/**
 * The client address of a peer: {@code host:port}, optionally prefixed with {@code http://} or {@code https://}.
 *
 * @param scheme http, https, or empty to follow the client's configuration
 */
public record Endpoint(String text, String scheme, String host, int port) {
    private static final int PORT_MAX = 65535;

    public static Endpoint parse(String text) {
        String trimmed = text.trim();
        String lower = trimmed.toLowerCase(Locale.ROOT);
        String scheme = lower.startsWith("https://") ? "https" : lower.startsWith("http://") ? "http" : "";
        String authority = scheme.isEmpty()
                ? trimmed
                : trimmed.substring(scheme.length() + "://".length()).replaceFirst("/$", "");
        try {
            // URI rejects host names with an underscore, so underscores are replaced with a letter for validation.
            URI uri = new URI("http://" + authority.replace('_', 'x'));
            if (uri.getHost() != null
                    && uri.getRawAuthority().length() == authority.length()
                    && uri.getUserInfo() == null
                    && uri.getPort() > 0
                    && uri.getPort() <= PORT_MAX) {
                return new Endpoint(trimmed, scheme, authority.substring(0, authority.lastIndexOf(':')), uri.getPort());
            }
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("endpoint " + text + ": want host:port", e);
        }
        throw new IllegalArgumentException("endpoint " + text + ": want host:port");
    }

    /** Returns the host and port, without a scheme. */
    public String address() {
        return host + ":" + port;
    }

    /** Returns a channel builder for this endpoint. Only {@link TransportSecurity} calls this method. */
    NettyChannelBuilder channel() {
        return host.contains("_") ? HostResolver.channel(this) : NettyChannelBuilder.forAddress(host, port);
    }

    /** @param preferred whether to use TLS if the endpoint has no scheme */
    boolean isSecure(boolean preferred) {
        return scheme.isEmpty() ? preferred : scheme.equals("https");
    }
}
