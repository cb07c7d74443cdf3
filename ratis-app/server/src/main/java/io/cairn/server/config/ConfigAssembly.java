package io.cairn.server.config;

import io.cairn.common.HostPort;
import io.cairn.etcd.EtcdOptions;
import io.cairn.etcd.http.HttpOptions;
import io.cairn.etcd.rpc.ClientAddresses;
import io.cairn.etcd.rpc.RequestLimits;
import io.cairn.log.DiskWatermarks;
import io.cairn.log.LogOptions;
import io.cairn.tls.endpoint.TlsFiles;
import io.cairn.tls.endpoint.TlsFiles.AllowedCertificates;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Builds a {@link PeerConfig} from the merged settings, validating each value and then their combination. */
final class ConfigAssembly {
    private final Layers layers;
    private final boolean member;

    /** @param member whether the data directory belongs to a cluster already, so that {@code --initial-cluster} decides nothing */
    ConfigAssembly(Layers layers, boolean member) {
        this.layers = layers;
        this.member = member;
    }

    PeerConfig config() throws ConfigException {
        flag(Setting.SUPERVISE, "true", "false"); // used by the start script; only validated here
        PeerConfig config = new PeerConfig(
                log(),
                etcd(),
                clientTls(),
                TlsSettings.protocols(
                        given(Setting.TLS_MIN_VERSION),
                        given(Setting.TLS_MAX_VERSION),
                        given(Setting.CIPHER_SUITES),
                        layers::warn),
                peerTls());
        checkLogBounds(config);
        if (!member) {
            checkCluster(config);
        }
        checkPeerTls(config);
        warnOfPlaintext(
                Setting.LISTEN_CLIENT_URLS,
                Setting.CERT_FILE,
                Setting.TRUSTED_CA_FILE,
                Setting.CLIENT_CERT_AUTH,
                Setting.AUTO_TLS);
        warnOfPlaintext(
                Setting.LISTEN_PEER_URLS,
                Setting.PEER_CERT_FILE,
                Setting.PEER_TRUSTED_CA_FILE,
                Setting.PEER_CLIENT_CERT_AUTH);
        return config;
    }

    private LogOptions log() throws ConfigException {
        SettingValue advertised = given(Setting.INITIAL_ADVERTISE_PEER_URLS);
        return new LogOptions(
                Names.checked(given(Setting.NAME), given(Setting.NAME).text()),
                path(Setting.DATA_DIR),
                new LogOptions.PeerAddress(
                        Addresses.one(given(Setting.LISTEN_PEER_URLS)),
                        reachable(Setting.INITIAL_ADVERTISE_PEER_URLS, Addresses.one(advertised)),
                        advertised.origin().equals(PeerConfigReader.FROM_DATA_DIRECTORY)),
                new LogOptions.InitialCluster(
                        Addresses.byName(given(Setting.INITIAL_CLUSTER)),
                        flag(Setting.INITIAL_CLUSTER_STATE, "existing", "new"),
                        text(Setting.INITIAL_CLUSTER_TOKEN)),
                new LogOptions.SnapshotOptions(
                        size(Setting.LOG_MAX_BYTES, Limits.LOG_BYTES_MIN),
                        size(Setting.SNAPSHOT_LOG_BYTES, Limits.SNAPSHOT_LOG_BYTES_MIN),
                        snapshotEntries(),
                        snapshotAge(),
                        snapshotKeep(),
                        transferRate()),
                MemoryLimit.read(layers, maxRequestBytes()),
                diskMarks(),
                electionTimeout(),
                Quantities.duration(given(Setting.WARNING_UNARY_REQUEST_DURATION)),
                maxLearners());
    }

    private EtcdOptions etcd() throws ConfigException {
        return new EtcdOptions(
                new ClientAddresses(
                        clientPorts(),
                        Addresses.sockets(given(Setting.LISTEN_CLIENT_URLS)),
                        urls(Setting.ADVERTISE_CLIENT_URLS)),
                new HttpOptions(
                        metricsUrls(),
                        !given(Setting.LISTEN_METRICS_URLS).isDefault(),
                        flag(Setting.ENABLE_GRPC_GATEWAY, "true", "false"),
                        names(Setting.CORS),
                        names(Setting.HOST_WHITELIST)),
                new RequestLimits(maxRequestBytes(), maxTxnOps(), maxConcurrentStreams()),
                size(Setting.QUOTA_BACKEND_BYTES, 1),
                MaintenanceSettings.autoCompaction(
                        given(Setting.AUTO_COMPACTION_MODE), given(Setting.AUTO_COMPACTION_RETENTION)),
                MaintenanceSettings.corruptionChecks(layers),
                watchProgressInterval(),
                MaintenanceSettings.tracing(layers),
                AuthSettings.authentication(
                        given(Setting.AUTH_TOKEN_TTL),
                        given(Setting.BCRYPT_COST),
                        AuthSettings.jwt(given(Setting.AUTH_TOKEN), layers::warn)));
    }

    /** A URL for HTTP serves gRPC as well, so it must not be open to anybody who could not reach gRPC anyway. */
    private List<HostPort> clientPorts() throws ConfigException {
        List<HostPort> grpc = Addresses.ports(given(Setting.LISTEN_CLIENT_URLS));
        SettingValue given = given(Setting.LISTEN_CLIENT_HTTP_URLS);
        List<HostPort> http = given.text().isEmpty() ? List.of() : Addresses.several(given);
        for (HostPort url : http) {
            if (grpc.stream().noneMatch(open -> open.isAsOpenAs(url))) {
                throw given.wrong(url.url() + " would serve gRPC too, and " + Setting.LISTEN_CLIENT_URLS.flag()
                        + " has no URL with that scheme and host; if all who reach it may read and write keys, move it"
                        + " there, and for metrics and health alone use " + Setting.LISTEN_METRICS_URLS.flag());
            }
        }
        return Stream.concat(grpc.stream(), http.stream()).toList();
    }

    /** As in etcd, only the URL turns TLS on. Whoever sets these without it probably believes that the port is protected. */
    private void warnOfPlaintext(Setting urls, Setting... tls) throws ConfigException {
        if (Addresses.ports(given(urls)).stream().noneMatch(HostPort::secure)) {
            Stream.of(tls)
                    .filter(setting -> !given(setting).text().equals(setting.defaultText()))
                    .forEach(setting ->
                            layers.warn(given(setting).say("has no effect: " + urls.flag() + " has no https:// URL")));
        }
    }

    private @Nullable TlsFiles clientTls() throws ConfigException {
        SettingValue certificate = given(Setting.CERT_FILE);
        SettingValue key = given(Setting.KEY_FILE);
        boolean automatic = flag(Setting.AUTO_TLS, "true", "false")
                && certificate.text().isEmpty()
                && key.text().isEmpty();
        return TlsSettings.files(
                given(Setting.LISTEN_CLIENT_URLS),
                certificate,
                key,
                given(Setting.TRUSTED_CA_FILE),
                given(Setting.CLIENT_CRL_FILE),
                flag(Setting.CLIENT_CERT_AUTH, "true", "false"),
                new AllowedCertificates(Set.of(), names(Setting.CLIENT_CERT_ALLOWED_HOSTNAME)),
                automatic ? path(Setting.DATA_DIR).resolve("auto-tls") : null);
    }

    private @Nullable TlsFiles peerTls() throws ConfigException {
        return TlsSettings.files(
                given(Setting.LISTEN_PEER_URLS),
                given(Setting.PEER_CERT_FILE),
                given(Setting.PEER_KEY_FILE),
                given(Setting.PEER_TRUSTED_CA_FILE),
                given(Setting.PEER_CRL_FILE),
                flag(Setting.PEER_CLIENT_CERT_AUTH, "true", "false"),
                new AllowedCertificates(names(Setting.PEER_CERT_ALLOWED_CN), names(Setting.PEER_CERT_ALLOWED_HOSTNAME)),
                null);
    }

    /** The list may be empty, but a blank entry, for example from an unset variable, is an error. */
    private Set<String> names(Setting setting) throws ConfigException {
        Set<String> names = new LinkedHashSet<>();
        if (!given(setting).text().isEmpty()) {
            for (String name : given(setting).text().split(",", -1)) {
                if (name.isBlank()) {
                    throw given(setting).wrong("a name is missing");
                }
                names.add(name.strip());
            }
        }
        return names;
    }

    private List<HostPort> metricsUrls() throws ConfigException {
        List<HostPort> urls = Addresses.several(given(Setting.LISTEN_METRICS_URLS));
        if (urls.stream().anyMatch(HostPort::secure)) {
            throw given(Setting.LISTEN_METRICS_URLS)
                    .wrong("this port has no TLS; write http://, or ask the client port, which serves the same");
        }
        return urls;
    }

    private SettingValue given(Setting setting) {
        return layers.get(setting);
    }

    private boolean flag(Setting setting, String yes, String no) throws ConfigException {
        return given(setting).isFirst(yes, no);
    }

    private String text(Setting setting) throws ConfigException {
        if (given(setting).text().isEmpty()) {
            throw given(setting).wrong("must not be empty");
        }
        return given(setting).text();
    }

    private Path path(Setting setting) throws ConfigException {
        text(setting);
        return given(setting).path();
    }

    private List<String> urls(Setting setting) throws ConfigException {
        List<HostPort> endpoints = Addresses.ports(given(setting));
        for (HostPort endpoint : endpoints) {
            if (given(setting).isDefault()) {
                reachable(setting, endpoint);
            } else if (endpoint.wildcard()) {
                layers.warn(
                        given(setting).say("clients that follow the member list cannot connect to " + endpoint.host()));
            }
        }
        return Stream.concat(
                        endpoints.stream().map(HostPort::url),
                        Addresses.urls(given(setting)).stream().filter(Addresses::isSocket))
                .toList();
    }

    /** A wildcard address is valid for listening, but not for advertising. */
    private HostPort reachable(Setting setting, HostPort endpoint) throws ConfigException {
        if (endpoint.wildcard()) {
            throw given(setting)
                    .wrong("others cannot connect to " + endpoint.host() + "; set " + setting.flag()
                            + " to an address of this machine");
        }
        return endpoint;
    }

    private long size(Setting setting, long min) throws ConfigException {
        return Limits.atLeast(given(setting), Quantities.size(given(setting)), min);
    }

    private long snapshotEntries() throws ConfigException {
        SettingValue given = given(Setting.SNAPSHOT_ENTRIES);
        return Limits.atLeast(given, Quantities.count(given), Limits.SNAPSHOT_ENTRIES_MIN);
    }

    private Duration snapshotAge() throws ConfigException {
        SettingValue given = given(Setting.SNAPSHOT_AGE);
        return Limits.atLeast(given, Quantities.duration(given), Limits.SNAPSHOT_AGE_MIN);
    }

    private int snapshotKeep() throws ConfigException {
        SettingValue given = given(Setting.SNAPSHOT_KEEP);
        return (int) Limits.between(given, Quantities.count(given), Limits.SNAPSHOT_KEEP_MIN, Limits.SNAPSHOT_KEEP_MAX);
    }

    private int maxRequestBytes() throws ConfigException {
        SettingValue given = given(Setting.MAX_REQUEST_BYTES);
        return (int) Limits.between(given, Quantities.size(given), Limits.REQUEST_BYTES_MIN, Limits.REQUEST_BYTES_MAX);
    }

    /** etcd's default is 2^32 - 1, and gRPC takes 0 to mean the same. */
    private int maxConcurrentStreams() throws ConfigException {
        long streams = Quantities.count(given(Setting.MAX_CONCURRENT_STREAMS));
        return streams == 0 ? Integer.MAX_VALUE : (int) Math.min(streams, Integer.MAX_VALUE);
    }

    private int maxTxnOps() throws ConfigException {
        SettingValue given = given(Setting.MAX_TXN_OPS);
        return (int) Limits.between(given, Quantities.count(given), Limits.TXN_OPS_MIN, Limits.TXN_OPS_MAX);
    }

    private Duration watchProgressInterval() throws ConfigException {
        SettingValue given = given(Setting.WATCH_PROGRESS_NOTIFY_INTERVAL);
        return Limits.atLeast(given, Quantities.duration(given), Limits.WATCH_PROGRESS_MIN);
    }

    private int maxLearners() throws ConfigException {
        SettingValue given = given(Setting.MAX_LEARNERS);
        return (int) Limits.between(given, Quantities.count(given), Limits.LEARNERS_MIN, Limits.LEARNERS_MAX);
    }

    private long transferRate() throws ConfigException {
        SettingValue given = given(Setting.TRANSFER_MAX_RATE);
        long rate = Quantities.size(given);
        return rate == 0 ? 0 : Limits.atLeast(given, rate, Limits.TRANSFER_RATE_MIN);
    }

    private DiskWatermarks diskMarks() throws ConfigException {
        return MaintenanceSettings.diskMarks(
                given(Setting.DISK_WARN_BYTES),
                given(Setting.DISK_PURGE_BYTES),
                given(Setting.DISK_REFUSE_BYTES),
                given(Setting.DISK_RESERVE_BYTES));
    }

    private Duration electionTimeout() throws ConfigException {
        SettingValue given = given(Setting.ELECTION_TIMEOUT);
        Duration timeout = Limits.atLeast(given, Quantities.duration(given, "ms"), Limits.ELECTION_TIMEOUT_MIN);
        return Limits.atMost(given, timeout, Limits.ELECTION_TIMEOUT_MAX);
    }

    private void checkLogBounds(PeerConfig config) throws ConfigException {
        if (config.log().snapshots().everyBytes()
                > config.log().snapshots().logMaxBytes() / Limits.LOG_BYTES_PER_SNAPSHOT_LOG_BYTES) {
            throw given(Setting.SNAPSHOT_LOG_BYTES)
                    .wrong("must be at most half of " + Setting.LOG_MAX_BYTES.flag() + "="
                            + given(Setting.LOG_MAX_BYTES).text());
        }
    }

    private void checkCluster(PeerConfig config) throws ConfigException {
        SettingValue cluster = given(Setting.INITIAL_CLUSTER);
        Map<String, HostPort> peers = config.log().cluster().members();
        HostPort self = peers.get(config.log().name());
        if (config.log().cluster().joining()) {
            if (peers.size() == (self == null ? 0 : 1)) {
                throw cluster.wrong("must name a peer of the existing cluster, since "
                        + config.log().dataDir() + " holds no member of a Cairn cluster");
            }
        } else if (self == null) {
            throw cluster.wrong("must include this peer, " + Setting.NAME.flag() + "="
                    + config.log().name());
        }
        if (self != null && !self.equals(config.log().address().advertised())) {
            throw cluster.wrong("says " + self.url() + " for " + config.log().name() + ", but "
                    + Setting.INITIAL_ADVERTISE_PEER_URLS.flag() + " is "
                    + config.log().address().advertised().url());
        }
    }

    /** A peer uses TLS for outgoing peer connections if and only if it listens with TLS. */
    private void checkPeerTls(PeerConfig config) throws ConfigException {
        boolean secure = config.log().address().listen().secure();
        for (HostPort peer : member
                ? List.of(config.log().address().advertised())
                : config.log().cluster().members().values()) {
            if (peer.secure() != secure) {
                throw given(member ? Setting.INITIAL_ADVERTISE_PEER_URLS : Setting.INITIAL_CLUSTER)
                        .wrong(peer.url() + " does not go with " + Setting.LISTEN_PEER_URLS.flag() + "="
                                + config.log().address().listen().url()
                                + ": all peers of a cluster speak TLS, or none");
            }
        }
    }
}
