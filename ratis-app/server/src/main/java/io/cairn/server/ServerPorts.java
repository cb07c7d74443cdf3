package io.cairn.server;

import io.cairn.common.CloseStack;
import io.cairn.common.HostPort;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.server.budget.PortBudgets;
import io.cairn.server.budget.SpoolDisk;
import io.cairn.server.config.ApiOptions;
import io.cairn.server.metrics.BudgetGauges;
import io.cairn.server.overview.LocalOverview;
import io.cairn.server.overview.OverviewCollector;
import io.cairn.server.port.ClientServer;
import io.cairn.server.port.gateway.CommonNameFilter;
import io.cairn.server.port.gateway.Gateway;
import io.cairn.server.port.http.BrowserGuard;
import io.cairn.server.port.http.HttpEndpoints;
import io.cairn.server.port.http.HttpHandler;
import io.cairn.server.port.http.HttpOptions;
import io.cairn.server.rpc.ClientAddresses;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.tls.endpoint.LiveCredentials;
import io.cairn.tls.endpoint.TlsEndpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metrics port, which is open from the start, and the client port with its JSON gateway. */
final class ServerPorts {
    private static final Logger LOG = LoggerFactory.getLogger(ServerPorts.class);

    /** The time that HTTP streaming clients have to receive the reason why their stream is being closed. */
    private static final Duration HTTP_GRACE_PERIOD = Duration.ofMillis(200);

    private final Gateway gateway;
    private final ClientServer client;

    /**
     * Opens the metrics port and prepares the client port.
     *
     * @param resources the stack that receives everything that has to be closed
     */
    ServerPorts(Services services, PeerNetwork network, ApiOptions options, ApiServer.Host host, CloseStack resources)
            throws IOException {
        ServiceContext context = services.context();
        PortBudgets metricsBudgets = PortBudgets.ofMetricsPort(SpoolDisk.of(host.consensus()));
        BudgetGauges.register(host.metrics(), metricsBudgets);
        OverviewCollector overview = resources.push(new OverviewCollector(
                network,
                new LocalOverview(
                        services.status()::get,
                        host.metrics(),
                        host.machineHost().metrics()),
                context.reads()));
        HttpEndpoints http = new HttpEndpoints(
                metricsBudgets, context.peer(), context.reads(), host.metrics(), services.status()::json, overview);
        resources.push(() -> http.close(HTTP_GRACE_PERIOD));
        listen(http, options.http());

        gateway = resources.push(new Gateway(services.grpc()::channel, services.grpc()::tenant));
        LiveCredentials tls = host.tls();
        HttpHandler api =
                tls != null && tls.clientCertAuth() ? new CommonNameFilter(gateway, context.reads()) : gateway;
        BrowserGuard guard = new BrowserGuard(options.http(), options.clients());
        client = new ClientServer(
                host.loops(),
                binding(options.clients(), tls == null ? null : new TlsEndpoint(tls, host.tlsProtocols())),
                options.limits(),
                services.budgets(),
                services.grpc(),
                http.forClientPort(
                        options.http().gateway() ? api : null,
                        guard,
                        options.limits().jsonBytes()));
        resources.push(() -> drain(Duration.ZERO));
    }

    /**
     * Listens on the metrics URLs, and falls back to a free port if the default port is in use. Peers that are started
     * on one machine with etcd's flags all have the same default port.
     */
    private static void listen(HttpEndpoints http, HttpOptions options) throws IOException {
        for (HostPort endpoint : options.listen()) {
            try {
                http.listen(address(endpoint));
            } catch (IOException taken) {
                if (options.explicit()) {
                    throw taken;
                }
                http.listen(new InetSocketAddress(endpoint.host(), 0));
                LOG.warn(
                        "{}; metrics and health are on port {} instead, and on the client port",
                        taken.getMessage(),
                        http.address().getPort());
            }
        }
    }

    private static ClientServer.Binding binding(ClientAddresses clients, @Nullable TlsEndpoint tls) {
        return new ClientServer.Binding(
                Stream.<SocketAddress>concat(
                                clients.listen().stream().map(ServerPorts::address),
                                clients.sockets().stream().map(UnixDomainSocketAddress::of))
                        .toList(),
                tls,
                clients.listen().stream()
                        .filter(endpoint -> tls != null && !endpoint.secure())
                        .map(ServerPorts::address)
                        .collect(Collectors.toSet()));
    }

    private static InetSocketAddress address(HostPort endpoint) {
        return new InetSocketAddress(endpoint.host(), endpoint.port());
    }

    ClientServer client() {
        return client;
    }

    /** Closes the client port, after waiting up to the timeout for the calls in progress. Idempotent. */
    void drain(Duration timeout) {
        gateway.endStreams();
        client.close(timeout);
    }
}
