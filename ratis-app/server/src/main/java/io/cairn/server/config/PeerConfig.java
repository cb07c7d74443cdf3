package io.cairn.server.config;

import io.cairn.server.budget.MemoryPlan;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A peer's startup configuration. Immutable; validated by {@link PeerConfigReader}.
 *
 * @param name human-readable label; the peer's identity is stored in its data directory
 * @param dataDir where this peer keeps log, store and checkpoints; not yet created
 * @param listenClient where the client API is served; may be empty if there is a socket
 * @param clientSockets Unix sockets that also serve the client API, without TLS
 * @param advertiseClientUrls client URLs in the member list, at least one, for example http://127.0.0.1:2379
 * @param listenPeer listen address for Raft and other peer RPCs
 * @param advertisePeer address advertised to other peers
 * @param advertisePeerKept whether that address was left out, so that the one in the member list stays
 * @param initialCluster name to peer address of the founders, in the order given; includes this peer unless it joins
 * @param joining true when a cluster exists and this peer must become a member of it
 * @param token distinguishes clusters bootstrapped with the same addresses
 * @param listenHttp where metrics and health are served, at least one
 * @param httpAsked whether the HTTP addresses were set explicitly; if not, another port may be used
 * @param httpAccess who may use HTTP on the client port
 * @param logMaxBytes bound on the Raft log on disk, preallocation included
 * @param snapshotLogBytes log bytes since the last checkpoint that trigger the next
 * @param snapshotEntries log entries since the last checkpoint that trigger the next
 * @param snapshotAge age of the last checkpoint that triggers the next, if anything changed
 * @param snapshotKeep checkpoints kept, at least 2
 * @param transferMaxRate checkpoint bytes per second sent to other peers; 0 for no limit
 * @param memory how the peer's memory is divided
 * @param quotaBytes store size at which writes are rejected
 * @param disk free disk space thresholds
 * @param electionTimeout shortest time without a leader after which this peer stands for election
 * @param autoCompaction history compaction policy, run by the leader
 * @param corruptionChecks when this peer compares its data with the other members
 * @param maxRequestBytes maximum size of a write request
 * @param maxTxnOps maximum operations per transaction
 * @param maxConcurrentStreams maximum calls at once on one connection
 * @param watchProgressInterval interval between progress notifications, for watches that request them
 * @param slowRequest latency above which a request is logged as slow
 * @param tracing null if tracing is disabled
 * @param maxLearners maximum number of learners while this peer is leader
 * @param authentication password authentication settings
 * @param clientTls TLS files of the client port; null if it has no TLS
 * @param tlsProtocols TLS versions and cipher suites of the client port and the peer port
 * @param peerTls TLS files for peer connections; null if they have no TLS
 */
public record PeerConfig(
        String name,
        Path dataDir,
        List<HostPort> listenClient,
        List<Path> clientSockets,
        List<String> advertiseClientUrls,
        HostPort listenPeer,
        HostPort advertisePeer,
        boolean advertisePeerKept,
        Map<String, HostPort> initialCluster,
        boolean joining,
        String token,
        List<HostPort> listenHttp,
        boolean httpAsked,
        HttpAccess httpAccess,
        long logMaxBytes,
        long snapshotLogBytes,
        long snapshotEntries,
        Duration snapshotAge,
        int snapshotKeep,
        long transferMaxRate,
        MemoryPlan memory,
        long quotaBytes,
        DiskMarks disk,
        Duration electionTimeout,
        AutoCompaction autoCompaction,
        CorruptionChecks corruptionChecks,
        int maxRequestBytes,
        int maxTxnOps,
        int maxConcurrentStreams,
        Duration watchProgressInterval,
        Duration slowRequest,
        @Nullable Tracing tracing,
        int maxLearners,
        Authentication authentication,
        @Nullable TlsFiles clientTls,
        TlsProtocols tlsProtocols,
        @Nullable TlsFiles peerTls) {

    /** Election timeouts are randomized by up to this factor to avoid repeated split votes. */
    private static final int ELECTION_SPREAD = 2;

    public PeerConfig {
        listenClient = List.copyOf(listenClient);
        clientSockets = List.copyOf(clientSockets);
        listenHttp = List.copyOf(listenHttp);
        advertiseClientUrls = List.copyOf(advertiseClientUrls);
        initialCluster = Collections.unmodifiableMap(new LinkedHashMap<>(initialCluster));
    }

    /** Longest time without a leader after which this peer stands for election. */
    public Duration electionTimeoutMax() {
        return electionTimeout.multipliedBy(ELECTION_SPREAD);
    }

    /** Where other peers should find this one by its settings, which may not be where the cluster looks for it. */
    public HostPort ownPeer() {
        return advertisePeerKept && !listenPeer.wildcard() ? listenPeer : advertisePeer;
    }

    /** The distinct hosts that clients may use to reach this peer. */
    public List<String> clientHosts() {
        Stream<String> told = advertiseClientUrls.stream()
                .filter(url -> !Addresses.isSocket(url))
                .map(url ->
                        HostPort.parse(URI.create(url).getRawAuthority(), false).host());
        Stream<String> own =
                listenClient.stream().filter(endpoint -> !endpoint.wildcard()).map(HostPort::host);
        return Stream.of(Stream.of("localhost", "127.0.0.1", "::1"), own, told)
                .flatMap(all -> all)
                .distinct()
                .toList();
    }

    /** Where the client API is served, as it is written in a flag. */
    public List<String> listenClientUrls() {
        return Stream.concat(
                        listenClient.stream().map(HostPort::url),
                        clientSockets.stream().map(file -> "unix://" + file))
                .toList();
    }

    /** The addresses that other machines can reach without TLS, if any. Each warrants a prominent warning. */
    public List<HostPort> offLoopback() {
        return Stream.concat(listenClient.stream(), Stream.of(listenPeer))
                .filter(endpoint -> !endpoint.secure() && !endpoint.loopback())
                .toList();
    }

    /**
     * Who may use HTTP on the client port. In both sets, {@code *} allows all.
     *
     * @param gateway whether the JSON API is served
     * @param origins origins of other web pages that may send requests
     * @param hosts host names accepted without TLS; empty for the default
     */
    public record HttpAccess(boolean gateway, Set<String> origins, Set<String> hosts) {
        public HttpAccess {
            origins = Set.copyOf(origins);
            hosts = Set.copyOf(hosts);
        }
    }

    /**
     * How users log in, once authentication is on.
     *
     * @param tokenLifetime idle timeout of a simple token
     * @param bcryptCost bcrypt cost factor; each increment doubles the work
     * @param jwt null for simple tokens
     */
    public record Authentication(
            Duration tokenLifetime,
            int bcryptCost,
            @Nullable JwtOptions jwt) {
        static Authentication read(SettingValue lifetime, SettingValue cost, @Nullable JwtOptions jwt)
                throws ConfigException {
            Duration given = Quantities.duration(lifetime, "s");
            return new Authentication(
                    Limits.atLeast(lifetime, given, Limits.TOKEN_LIFETIME_MIN),
                    (int) Limits.between(cost, Quantities.count(cost), Limits.BCRYPT_COST_MIN, Limits.BCRYPT_COST_MAX),
                    jwt);
        }
    }

    /**
     * The policy for automatic history compaction.
     *
     * @param period how long history is retained, in mode PERIODIC
     * @param revisions how many revisions are retained, in mode REVISION
     */
    public record AutoCompaction(Mode mode, Duration period, long revisions) {
        /** How retention is measured. */
        public enum Mode {
            OFF,
            PERIODIC,
            REVISION
        }

        static final AutoCompaction NONE = new AutoCompaction(Mode.OFF, Duration.ZERO, 0);

        static AutoCompaction read(SettingValue mode, SettingValue retention) throws ConfigException {
            boolean number = retention.text().matches("\\d+");
            if (number && Quantities.count(retention) == 0) {
                return NONE;
            }
            if (mode.text().equals("revision")) {
                return new AutoCompaction(Mode.REVISION, Duration.ZERO, Quantities.count(retention));
            }
            if (!mode.text().equals("periodic")) {
                throw mode.wrong("must be periodic or revision");
            }
            Duration period = Quantities.duration(retention, "h");
            return period.isZero()
                    ? NONE
                    : new AutoCompaction(Mode.PERIODIC, Limits.atLeast(retention, period, Limits.RETENTION_MIN), 0);
        }
    }

    /**
     * When a peer compares its data with the other members. A zero interval disables that check.
     *
     * @param initial whether it does so before it serves clients
     * @param interval time between the leader's checks
     * @param compactionInterval how often the leader looks for a new compaction, after which it checks
     */
    public record CorruptionChecks(boolean initial, Duration interval, Duration compactionInterval) {
        static CorruptionChecks read(Layers layers) throws ConfigException {
            SettingValue time = layers.get(Setting.COMPACT_HASH_CHECK_TIME);
            boolean afterCompaction = layers.get(Setting.COMPACT_HASH_CHECK).isFirst("true", "false");
            return new CorruptionChecks(
                    layers.get(Setting.INITIAL_CORRUPT_CHECK).isFirst("true", "false"),
                    Quantities.duration(layers.get(Setting.CORRUPT_CHECK_TIME)),
                    afterCompaction ? Quantities.duration(time) : Duration.ZERO);
        }
    }

    /**
     * Free disk space thresholds, in bytes. Each is at most the previous one; 0 disables it.
     *
     * @param warnBytes below this, the peer warns
     * @param purgeBytes below this, the peer checkpoints and purges the log early
     * @param refuseBytes below this, the peer does not lead and does not count as having room for writes
     * @param reserveBytes size of a reserve file, released when free space is below both this and 16 MiB
     */
    public record DiskMarks(long warnBytes, long purgeBytes, long refuseBytes, long reserveBytes) {
        static DiskMarks read(SettingValue warn, SettingValue purge, SettingValue refuse, SettingValue reserve)
                throws ConfigException {
            DiskMarks marks = new DiskMarks(
                    Quantities.size(warn), Quantities.size(purge), Quantities.size(refuse), Quantities.size(reserve));
            checkOrder(purge, marks.purgeBytes, warn, marks.warnBytes);
            checkOrder(refuse, marks.refuseBytes, purge, marks.purgeBytes);
            checkOrder(reserve, marks.reserveBytes, refuse, marks.refuseBytes);
            return marks;
        }

        /** A more severe threshold must not trigger before a milder one. */
        private static void checkOrder(SettingValue later, long bytes, SettingValue earlier, long bound)
                throws ConfigException {
            if (bytes > bound) {
                throw later.wrong("must be at most " + earlier.setting().flag() + "=" + earlier.text());
            }
        }
    }

    /**
     * The trace collector and sampling settings.
     *
     * @param share sampling ratio, 0 to 1, for requests that their client does not trace
     */
    public record Tracing(HostPort collector, String serviceName, String instanceId, double share) {
        private static final long MILLION = 1_000_000;

        /** Returns null if tracing is disabled; as in etcd, the other tracing settings are then ignored. */
        static @Nullable Tracing read(Layers layers) throws ConfigException {
            if (!layers.get(Setting.ENABLE_DISTRIBUTED_TRACING).isFirst("true", "false")) {
                return null;
            }
            String instance =
                    layers.get(Setting.DISTRIBUTED_TRACING_INSTANCE_ID).text();
            SettingValue rate = layers.get(Setting.DISTRIBUTED_TRACING_SAMPLING_RATE);
            return new Tracing(
                    collector(layers.get(Setting.DISTRIBUTED_TRACING_ADDRESS)),
                    layers.get(Setting.DISTRIBUTED_TRACING_SERVICE_NAME).text(),
                    instance.isEmpty() ? layers.get(Setting.NAME).text() : instance,
                    (double) Limits.between(rate, Quantities.count(rate), 0, MILLION) / MILLION);
        }

        private static HostPort collector(SettingValue address) throws ConfigException {
            try {
                return Addresses.one(new SettingValue(address.setting(), "http://" + address.text(), address.origin()));
            } catch (ConfigException e) {
                throw address.wrong("write HOST:PORT, for example localhost:4317");
            }
        }
    }
}
