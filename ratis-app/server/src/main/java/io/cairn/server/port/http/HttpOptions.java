package io.cairn.server.port.http;

import io.cairn.common.HostPort;
import java.util.List;
import java.util.Set;

/**
 * Where HTTP is served, and who may use it on the client port. In {@code origins} and {@code hosts}, {@code *} allows
 * all.
 *
 * @param listen where metrics and health are served, if anywhere
 * @param explicit whether those addresses were set explicitly; if not, a free port is used when the default port is
 *     taken
 * @param gateway whether the JSON API is served
 * @param origins origins of other web pages that may send requests
 * @param hosts host names accepted without TLS; empty for the default
 */
public record HttpOptions(
        List<HostPort> listen, boolean explicit, boolean gateway, Set<String> origins, Set<String> hosts) {
    public HttpOptions {
        listen = List.copyOf(listen);
        origins = Set.copyOf(origins);
        hosts = Set.copyOf(hosts);
    }
}
