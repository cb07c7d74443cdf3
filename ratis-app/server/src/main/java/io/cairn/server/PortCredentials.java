package io.cairn.server;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.server.config.PeerConfig;
import io.cairn.tls.endpoint.AutoTls;
import io.cairn.tls.endpoint.LiveCredentials;
import io.cairn.tls.endpoint.TlsEndpoint;
import io.cairn.tls.endpoint.TlsFiles;
import java.io.IOException;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The credentials of all ports of one peer.
 *
 * @param client the client port's credentials; null if the client port has no TLS
 * @param peer the peer port's credentials; null if peers talk without TLS
 * @param peerTls the TLS endpoint that uses the peer port's credentials; null if there are none
 */
public record PortCredentials(
        @Nullable LiveCredentials client,
        @Nullable LiveCredentials peer,
        @Nullable TlsEndpoint peerTls) implements AutoCloseable {
    /**
     * Loads the credentials. A port that is configured for TLS never opens without it.
     *
     * @throws IOException with a one-line message for the operator
     */
    public static PortCredentials open(PeerConfig config) throws IOException {
        TlsFiles files = config.clientTls();
        if (files != null && files.automatic()) {
            AutoTls.provide(files, config.api().clients().hosts());
        }
        LiveCredentials peer = openPeer(config);
        try {
            return new PortCredentials(
                    files == null ? null : openClient(files, peer),
                    peer,
                    peer == null ? null : TlsEndpoint.forPeers(peer, config.tlsProtocols()));
        } catch (IOException e) {
            close(peer);
            throw e;
        }
    }

    private static LiveCredentials openClient(TlsFiles files, @Nullable LiveCredentials peer) throws IOException {
        return peer == null ? LiveCredentials.forClients(files) : peer.openClientPort(files);
    }

    private static @Nullable LiveCredentials openPeer(PeerConfig config) throws IOException {
        TlsFiles files = config.peerTls();
        String host = config.consensus().address().advertised().host();
        return files == null ? null : LiveCredentials.forPeers(files, host);
    }

    /** Registers the gauges of certificate expiry and failed reloads, for alerting. */
    public void register(MetricRegistry registry) {
        register(registry, "client", client);
        register(registry, "peer", peer);
    }

    private static void register(MetricRegistry registry, String port, @Nullable LiveCredentials credentials) {
        if (credentials != null) {
            Gauge<Object> days = credentials::daysLeft;
            registry.register(MetricFamily.CERTIFICATE_DAYS_LEFT.series(port), days);
            Gauge<Integer> due = () -> credentials.isDueForRenewal(Instant.now()) ? 1 : 0;
            registry.register(MetricFamily.CERTIFICATE_DUE.series(port), due);
            Gauge<Integer> failed = () -> credentials.reloadError().isEmpty() ? 0 : 1;
            registry.register(MetricFamily.TLS_RELOAD_FAILED.series(port), failed);
        }
    }

    @Override
    public void close() {
        close(client);
        close(peer);
    }

    private static void close(@Nullable LiveCredentials credentials) {
        if (credentials != null) {
            credentials.close();
        }
    }
}
