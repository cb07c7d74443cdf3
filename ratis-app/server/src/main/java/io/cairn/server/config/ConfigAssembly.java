package io.cairn.server.config;

import io.cairn.common.HostPort;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.Placement;
import io.cairn.server.port.http.HttpOptions;
import io.cairn.server.rpc.ClientAddresses;
import io.cairn.server.rpc.RequestLimits;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Builds a {@link PeerConfig} from the merged settings, validating each value and then their combination. */
final class ConfigAssembly {
    private final LayeredSettings layers;
    private final boolean member;
    private final boolean peerPort;

    /**
     * Prepares to build a configuration.
     *
     * @param member whether the data directory belongs to a cluster already, so that {@code --initial-cluster} has no
     *     effect
     * @param peerPort whether to open the peer port
     */
    ConfigAssembly(LayeredSettings layers, boolean member, boolean peerPort) {
        this.layers = layers;
        this.member = member;
        this.peerPort = peerPort;
    }

    PeerConfig config() throws ConfigException {
        given(Setting.SUPERVISE).isTrue(); // used by the start script; only validated here
        TlsSettings tls = new TlsSettings(layers);
        PeerConfig config = new PeerConfig(
                consensus(),
                api(),
                tls.clientFiles(),
                tls.protocols(),
                tls.peerFiles(),
                given(Setting.STATE_MACHINE).optionalPath());
        checkLogBounds(config.consensus());
        if (!member) {
            checkCluster(config.consensus());
        }
        checkPeerTls(config.consensus());
        checkTlsEffect(config);
        return config;
    }

    /** An embedded peer may leave its ports closed, which needs no protection. */
    private void checkTlsEffect(PeerConfig config) throws ConfigException {
        ClientAddresses clients = config.api().clients();
        if (!clients.listenUrls().isEmpty()) {
            TlsEffect.CLIENT_PORT.check(layers, clients.listen(), config.clientTls());
        }
        if (peerPort) {
            TlsEffect.PEER_PORT.check(
                    layers, List.of(config.consensus().address().listen()), config.peerTls());
        }
    }

    private ConsensusOptions consensus() throws ConfigException {
        SettingValue advertised = given(Setting.INITIAL_ADVERTISE_PEER_URLS);
        SettingValue entries = given(Setting.SNAPSHOT_ENTRIES);
        return new ConsensusOptions(
                given(Setting.NAME).peerName(given(Setting.NAME).text()),
                nonEmpty(Setting.DATA_DIR).path(),
                new ConsensusOptions.PeerAddress(
                        Addresses.one(given(Setting.LISTEN_PEER_URLS)),
                        reachable(Setting.INITIAL_ADVERTISE_PEER_URLS, Addresses.one(advertised)),
                        advertised.origin().equals(PeerConfigReader.FROM_DATA_DIRECTORY),
                        peerPort),
                new ConsensusOptions.InitialCluster(
                        Addresses.byName(given(Setting.INITIAL_CLUSTER)),
                        given(Setting.INITIAL_CLUSTER_STATE).isFirst("existing", "new"),
                        nonEmpty(Setting.INITIAL_CLUSTER_TOKEN).text()),
                new ConsensusOptions.SnapshotOptions(
                        raftLogMaxBytes(),
                        size(Setting.SNAPSHOT_RAFT_LOG_BYTES, Limits.SNAPSHOT_RAFT_LOG_BYTES_MIN),
                        Limits.atLeast(entries, Quantities.count(entries), Limits.SNAPSHOT_ENTRIES_MIN),
                        duration(Setting.SNAPSHOT_AGE, Limits.SNAPSHOT_AGE_MIN),
                        count(Setting.SNAPSHOT_KEEP, Limits.SNAPSHOT_KEEP_MIN, Limits.SNAPSHOT_KEEP_MAX),
                        transferRate()),
                MemoryLimit.read(layers, maxRequestBytes()),
                MaintenanceSettings.diskMarks(layers),
                electionTimeout(),
                Quantities.duration(given(Setting.WARNING_UNARY_REQUEST_DURATION)),
                count(Setting.MAX_LEARNERS, Limits.LEARNERS_MIN, Limits.LEARNERS_MAX),
                placement());
    }

    /** Zones that differ only in letter case are one zone, so that a slip does not hide a risk. */
    private Placement placement() throws ConfigException {
        SettingValue zone = given(Setting.ZONE);
        return new Placement(
                zone.text().isEmpty() ? "" : zone.peerName(zone.text()).toLowerCase(Locale.ROOT),
                count(Setting.LEADER_PRIORITY, 0, Placement.PRIORITY_MAX));
    }

    private ApiOptions api() throws ConfigException {
        return new ApiOptions(
                new ClientAddresses(
                        clientPorts(),
                        Addresses.sockets(given(Setting.LISTEN_CLIENT_URLS)),
                        urls(Setting.ADVERTISE_CLIENT_URLS)),
                new HttpOptions(
                        metricsUrls(),
                        !given(Setting.LISTEN_METRICS_URLS).isDefault(),
                        given(Setting.ENABLE_GRPC_GATEWAY).isTrue(),
                        given(Setting.CORS).names(),
                        given(Setting.HOST_WHITELIST).names()),
                new RequestLimits(
                        maxRequestBytes(),
                        count(Setting.MAX_TXN_OPS, Limits.TXN_OPS_MIN, Limits.TXN_OPS_MAX),
                        maxConcurrentStreams()),
                quotaBytes(),
                MaintenanceSettings.autoCompaction(layers),
                MaintenanceSettings.corruptionChecks(layers),
                duration(Setting.WATCH_PROGRESS_NOTIFY_INTERVAL, Limits.WATCH_PROGRESS_MIN),
                MaintenanceSettings.tracing(layers),
                AuthSettings.authentication(layers));
    }

    /**
     * Returns the client addresses, including those of {@code --listen-client-http-urls}. In Cairn, an HTTP client URL
     * also serves gRPC. Such a URL is therefore rejected if it would expose gRPC to more clients than
     * {@code --listen-client-urls} does. For example, {@code http://0.0.0.0:2381} is rejected if gRPC listens only on
     * {@code http://127.0.0.1:2379}.
     */
    private List<HostPort> clientPorts() throws ConfigException {
        List<HostPort> grpc = Addresses.ports(given(Setting.LISTEN_CLIENT_URLS));
        SettingValue given = given(Setting.LISTEN_CLIENT_HTTP_URLS);
        List<HostPort> http = given.text().isEmpty() ? List.of() : Addresses.several(given);
        for (HostPort url : http) {
            if (grpc.stream().noneMatch(open -> open.isAsOpenAs(url))) {
                throw given.invalid(url.url() + " would serve gRPC too, and " + Setting.LISTEN_CLIENT_URLS.flag()
                        + " has no URL with that scheme and host; move the URL there if its clients may read and write"
                        + " keys. To serve only metrics and health, use " + Setting.LISTEN_METRICS_URLS.flag());
            }
        }
        return Stream.concat(grpc.stream(), http.stream()).toList();
    }

    private List<HostPort> metricsUrls() throws ConfigException {
        List<HostPort> urls = Addresses.several(given(Setting.LISTEN_METRICS_URLS));
        if (urls.stream().anyMatch(HostPort::secure)) {
            throw given(Setting.LISTEN_METRICS_URLS)
                    .invalid("this port has no TLS; write http://, or use the client port, which serves the same"
                            + " endpoints");
        }
        return urls;
    }

    private SettingValue given(Setting setting) {
        return layers.get(setting);
    }

    private SettingValue nonEmpty(Setting setting) throws ConfigException {
        if (given(setting).text().isEmpty()) {
            throw given(setting).invalid("must not be empty");
        }
        return given(setting);
    }

    private List<String> urls(Setting setting) throws ConfigException {
        List<HostPort> endpoints = Addresses.ports(given(setting));
        for (HostPort endpoint : endpoints) {
            if (given(setting).isDefault()) {
                reachable(setting, endpoint);
            } else if (endpoint.wildcard()) {
                layers.warn(given(setting)
                        .message("clients that discover endpoints from the member list cannot connect to "
                                + endpoint.host()));
            }
        }
        return Stream.concat(
                        endpoints.stream().map(HostPort::url),
                        Addresses.urls(given(setting)).stream().filter(Addresses::isSocket))
                .toList();
    }

    /** Returns the endpoint unless it is a wildcard address, which is valid for listening but not for advertising. */
    private HostPort reachable(Setting setting, HostPort endpoint) throws ConfigException {
        if (endpoint.wildcard()) {
            throw given(setting)
                    .invalid("others cannot connect to " + endpoint.host() + "; set " + setting.flag()
                            + " to an address of this machine");
        }
        return endpoint;
    }

    private long quotaBytes() throws ConfigException {
        long bytes = size(Setting.QUOTA_BACKEND_BYTES, 1);
        if (bytes > Limits.QUOTA_BYTES_MAX) {
            throw given(Setting.QUOTA_BACKEND_BYTES)
                    .invalid("must be at most 4TiB, which is the largest supported store");
        }
        return bytes;
    }

    private long raftLogMaxBytes() throws ConfigException {
        long bytes = size(Setting.RAFT_LOG_MAX_BYTES, Limits.LOG_BYTES_MIN);
        return given(Setting.RAFT_LOG_MAX_BYTES).isDefault()
                ? Math.max(bytes, quotaBytes() / Limits.QUOTA_BYTES_PER_LOG_BYTE)
                : bytes;
    }

    private long size(Setting setting, long min) throws ConfigException {
        return Limits.atLeast(given(setting), Quantities.size(given(setting)), min);
    }

    private int count(Setting setting, long min, long max) throws ConfigException {
        return (int) Limits.between(given(setting), Quantities.count(given(setting)), min, max);
    }

    private Duration duration(Setting setting, Duration min) throws ConfigException {
        return Limits.atLeast(given(setting), Quantities.duration(given(setting)), min);
    }

    private int maxRequestBytes() throws ConfigException {
        SettingValue given = given(Setting.MAX_REQUEST_BYTES);
        return (int) Limits.between(given, Quantities.size(given), Limits.REQUEST_BYTES_MIN, Limits.REQUEST_BYTES_MAX);
    }

    /** Returns the limit on concurrent calls per connection. Both 0 and etcd's default of 2^32 - 1 mean no limit. */
    private int maxConcurrentStreams() throws ConfigException {
        long streams = Quantities.count(given(Setting.MAX_CONCURRENT_STREAMS));
        return streams == 0 ? Integer.MAX_VALUE : (int) Math.min(streams, Integer.MAX_VALUE);
    }

    private long transferRate() throws ConfigException {
        SettingValue given = given(Setting.TRANSFER_MAX_RATE);
        long rate = Quantities.size(given);
        return rate == 0 ? 0 : Limits.atLeast(given, rate, Limits.TRANSFER_RATE_MIN);
    }

    private Duration electionTimeout() throws ConfigException {
        SettingValue given = given(Setting.ELECTION_TIMEOUT);
        Duration timeout = Limits.atLeast(given, Quantities.duration(given, "ms"), Limits.ELECTION_TIMEOUT_MIN);
        return Limits.atMost(given, timeout, Limits.ELECTION_TIMEOUT_MAX);
    }

    private void checkLogBounds(ConsensusOptions consensus) throws ConfigException {
        if (consensus.snapshots().everyBytes()
                > consensus.snapshots().raftLogMaxBytes() / Limits.LOG_BYTES_PER_SNAPSHOT_RAFT_LOG_BYTES) {
            throw given(Setting.SNAPSHOT_RAFT_LOG_BYTES)
                    .invalid("must be at most half of " + Setting.RAFT_LOG_MAX_BYTES.flag() + "="
                            + given(Setting.RAFT_LOG_MAX_BYTES).text());
        }
    }

    private void checkCluster(ConsensusOptions consensus) throws ConfigException {
        SettingValue cluster = given(Setting.INITIAL_CLUSTER);
        Map<String, HostPort> peers = consensus.cluster().members();
        HostPort self = peers.get(consensus.name());
        if (consensus.cluster().joining()) {
            if (peers.size() == (self == null ? 0 : 1)) {
                throw cluster.invalid("must name a peer of the existing cluster, since " + consensus.dataDir()
                        + " holds no member of a Cairn cluster");
            }
        } else if (self == null) {
            throw cluster.invalid("must include this peer, " + Setting.NAME.flag() + "=" + consensus.name());
        }
        if (self != null && !self.equals(consensus.address().advertised())) {
            throw cluster.invalid("lists " + self.url() + " for " + consensus.name() + ", but "
                    + Setting.INITIAL_ADVERTISE_PEER_URLS.flag() + " is "
                    + consensus.address().advertised().url());
        }
    }

    /**
     * Checks that all peer URLs have the same scheme. A peer uses TLS for outgoing peer connections if and only if it
     * listens with TLS.
     */
    private void checkPeerTls(ConsensusOptions consensus) throws ConfigException {
        boolean secure = consensus.address().listen().secure();
        for (HostPort peer : member
                ? List.of(consensus.address().advertised())
                : consensus.cluster().members().values()) {
            if (peer.secure() != secure) {
                throw given(member ? Setting.INITIAL_ADVERTISE_PEER_URLS : Setting.INITIAL_CLUSTER)
                        .invalid(peer.url() + " does not match " + Setting.LISTEN_PEER_URLS.flag() + "="
                                + consensus.address().listen().url()
                                + ": either all peers of a cluster use TLS, or none");
            }
        }
    }
}
