package io.cairn.server.rpc;

import io.cairn.common.HostPort;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Where the client API is served.
 *
 * @param listen TCP addresses, if any
 * @param sockets Unix sockets, which have no TLS
 * @param advertisedUrls the URLs in the member list, for example http://127.0.0.1:2379
 */
public record ClientAddresses(List<HostPort> listen, List<Path> sockets, List<String> advertisedUrls) {
    public ClientAddresses {
        listen = List.copyOf(listen);
        sockets = List.copyOf(sockets);
        advertisedUrls = List.copyOf(advertisedUrls);
    }

    /** Returns the distinct hosts that clients may use to reach this peer. */
    public List<String> hosts() {
        Stream<String> advertised = advertisedUrls.stream()
                .filter(url -> !url.startsWith("unix://"))
                .map(url ->
                        HostPort.parse(URI.create(url).getRawAuthority(), false).host());
        Stream<String> own =
                listen.stream().filter(endpoint -> !endpoint.wildcard()).map(HostPort::host);
        return Stream.of(Stream.of("localhost", "127.0.0.1", "::1"), own, advertised)
                .flatMap(all -> all)
                .distinct()
                .toList();
    }
    /** Returns the URLs on which the client API is served, in the form used in flags. */
    public List<String> listenUrls() {
        return Stream.concat(
                        listen.stream().map(HostPort::url), sockets.stream().map(file -> "unix://" + file))
                .toList();
    }
}
