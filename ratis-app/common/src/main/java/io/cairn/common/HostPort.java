package io.cairn.common;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One address of a peer: a host name, or an IP address without brackets, and a port from 0 to 65535 (0 lets the system
 * choose). Hosts are never looked up here.
 *
 * @param secure whether the address uses TLS
 */
public record HostPort(String host, int port, boolean secure) {
    private static final int MAX_PORT = 65535;

    public static final Pattern HOST_PORT = Pattern.compile("((?<name>[\\w.-]+)|\\[(?<ipv6>[^\\]]+)]):(?<port>\\d+)");

    /**
     * Matches text that {@link InetAddress} treats as an IP address, valid or not. It looks up any other text in the
     * DNS.
     */
    public static final Pattern IP_LITERAL = Pattern.compile("[0-9.]+|[0-9a-fA-F:.]*:[0-9a-fA-F:.]*");

    /** Throws {@link IllegalArgumentException} for an empty host or a port out of range. */
    public HostPort {
        if (host.isEmpty() || port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("not an endpoint: '" + host + "' port " + port);
        }
    }

    /** Creates an address without TLS. */
    public HostPort(String host, int port) {
        this(host, port, false);
    }

    /**
     * The inverse of {@link #hostPort()}. {@link java.net.URI#getHost} is unsuitable, because it does not accept host
     * names with an underscore.
     *
     * @throws IllegalArgumentException if the text is not a host and a port
     */
    public static HostPort parse(String hostPort, boolean secure) {
        Matcher parts = HOST_PORT.matcher(hostPort);
        if (!parts.matches()) {
            throw new IllegalArgumentException("not host:port: " + hostPort);
        }
        String host = parts.group("name") == null ? parts.group("ipv6") : parts.group("name");
        return new HostPort(host, Integer.parseInt(parts.group("port")), secure);
    }

    /** Returns the URL as written in a flag: {@code http://127.0.0.1:2379}, {@code http://[::1]:2379}. */
    public String url() {
        return (secure ? "https://" : "http://") + hostPort();
    }

    /** Returns the address without a scheme: {@code 127.0.0.1:2379}, {@code [::1]:2379}. */
    public String hostPort() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }

    /**
     * Returns whether this is a loopback address. The only host name that counts is localhost, because other names may
     * resolve to anything.
     */
    public boolean loopback() {
        if (host.equalsIgnoreCase("localhost")) {
            return true;
        }
        InetAddress address = literal();
        return address != null && address.isLoopbackAddress();
    }

    /** Returns whether this is the wildcard address, which others cannot connect to. */
    public boolean wildcard() {
        InetAddress address = literal();
        return address != null && address.isAnyLocalAddress();
    }

    /**
     * Returns whether this listening address is at least as exposed as the other. That is the case if both have the
     * same scheme, and every client that can reach the other host can also reach this one.
     */
    public boolean isAsOpenAs(HostPort other) {
        return secure == other.secure && (wildcard() || host.equals(other.host) || other.loopback());
    }

    private @Nullable InetAddress literal() {
        if (!IP_LITERAL.matcher(host).matches()) {
            return null;
        }
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            return null;
        }
    }
}
