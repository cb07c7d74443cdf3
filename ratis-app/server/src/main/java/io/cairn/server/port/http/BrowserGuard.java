package io.cairn.server.port.http;

import io.cairn.common.HostPort;
import io.cairn.server.rpc.ClientAddresses;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.NetUtil;
import java.util.Collection;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps foreign web pages away from the client port, which a browser can reach even on loopback. A page may send a POST
 * to any origin without a preflight request, so withholding the CORS headers is not enough: the request is rejected. A
 * page may also make its own host name resolve to this peer (DNS rebinding), so a page counts as same-origin only if
 * the peer knows the host name. Thread-safe.
 */
public final class BrowserGuard {
    private static final String ANY = "*";
    private static final Set<String> WITHOUT_ORIGIN = Set.of("GET", "HEAD");
    private static final int FORBIDDEN = 403;
    private static final int MISDIRECTED = 421;

    /** The request headers that etcd allows, followed by the other headers that the gateway reads by name. */
    private static final String ALLOWED_HEADERS =
            "accept, content-type, authorization, grpc-timeout, idempotency-key, last-event-id";

    private final Set<String> origins;
    private final Set<String> whitelist;
    private final Set<String> ownHosts;

    /**
     * Whether the peer listens only on loopback addresses. If so, no client, browser or not, has a reason to use a
     * foreign host name.
     */
    private final boolean loopbackOnly;

    public BrowserGuard(HttpOptions http, ClientAddresses clients) {
        origins = lowerCase(http.origins());
        whitelist = lowerCase(http.hosts());
        ownHosts = lowerCase(clients.hosts());
        loopbackOnly = clients.sockets().isEmpty() && clients.listen().stream().allMatch(HostPort::loopback);
    }

    private static Set<String> lowerCase(Collection<String> names) {
        return names.stream().map(name -> name.toLowerCase(Locale.ROOT)).collect(Collectors.toUnmodifiableSet());
    }

    /** Passes the request on with the CORS headers set, unless it is rejected or is a preflight request. */
    void handle(Exchange exchange, HttpHandler next) {
        String authority = header(exchange, HttpHeaderNames.HOST);
        String origin = header(exchange, HttpHeaderNames.ORIGIN);
        boolean listed = origins.contains(ANY) || origins.contains(origin);
        boolean unlistedPage = !origin.isEmpty() && !listed;
        // A browser sends no Origin with a page's GET or HEAD request to its own host.
        boolean maybeUnlistedPage = !listed
                && WITHOUT_ORIGIN.contains(exchange.request().method())
                && !exchange.request().isProbe();
        // With TLS, the browser has checked the name against the certificate.
        if (!exchange.secure()
                && !acceptsHost(host(authority), unlistedPage || maybeUnlistedPage, exchange.request())) {
            reject(exchange, MISDIRECTED, "unknown Host header: add this host name to --host-whitelist, or use TLS");
        } else if (unlistedPage && !origin.equals("http://" + authority) && !origin.equals("https://" + authority)) {
            reject(exchange, FORBIDDEN, "cross-origin request rejected: add the origin of this page to --cors");
        } else {
            setCorsHeaders(exchange, listed ? origin : "");
            if (exchange.request().method().equals("OPTIONS")) {
                exchange.send(200, Page.TEXT, new byte[0]);
            } else {
                next.handle(exchange);
            }
        }
    }

    /**
     * Returns whether the request may use this host name. As in etcd, if there is no whitelist, health probes may use
     * any name. So may the POST requests of applications, which may come through a proxy, unless the peer listens only
     * on loopback.
     */
    private boolean acceptsHost(String host, boolean unlistedPage, Exchange.Request request) {
        if (!whitelist.isEmpty()) {
            return whitelist.contains(ANY) || whitelist.contains(host);
        }
        boolean needsOwnName = unlistedPage || loopbackOnly && request.isApiCall();
        return !needsOwnName || cannotBeRebound(host);
    }

    private boolean cannotBeRebound(String host) {
        return host.isEmpty()
                || ownHosts.contains(host)
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host);
    }

    /** Strips the port, and the brackets of an IPv6 address. */
    private static String host(String authority) {
        int colon = authority.lastIndexOf(':');
        String host = colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }

    /**
     * Sets the CORS headers of the response.
     *
     * @param origin the origin to allow; empty if the response is not meant for another origin
     */
    private void setCorsHeaders(Exchange exchange, String origin) {
        String allowed = origins.contains(ANY) ? ANY : origin;
        if (!allowed.isEmpty()) {
            exchange.headers()
                    .set("Access-Control-Allow-Origin", allowed)
                    .set("Access-Control-Allow-Methods", "POST, GET, OPTIONS, PUT, DELETE")
                    .set("Access-Control-Allow-Headers", ALLOWED_HEADERS)
                    .set("Vary", "Origin");
        }
    }

    private static String header(Exchange exchange, CharSequence name) {
        return exchange.request().headers().get(name, "").toLowerCase(Locale.ROOT);
    }

    private static void reject(Exchange exchange, int status, String reason) {
        new Page.Response(status, Page.TEXT, reason + "\n").send(exchange);
    }
}
