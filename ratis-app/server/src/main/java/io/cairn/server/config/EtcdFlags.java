package io.cairn.server.config;

import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Flags of etcd 3.4 to 3.7 that Cairn has no setting for. They are accepted so that an etcd command line starts a peer;
 * only those that are unsafe to ignore are rejected.
 */
final class EtcdFlags {
    /** Maps each ignored flag to what Cairn does instead. */
    private static final Map<String, String> IGNORED = new HashMap<>();

    /** Maps each rejected flag to what the operator should do instead. */
    private static final Map<String, String> REFUSED = new HashMap<>(Map.of(
            "force-new-cluster", "use 'cairn recover' on the data directory",
            "discovery", "name the founders with --initial-cluster",
            "discovery-token", "name the founders with --initial-cluster",
            "discovery-endpoints", "name the founders with --initial-cluster",
            "discovery-srv", "name the founders with --initial-cluster",
            "listen-client-http-urls", "--listen-client-urls serves HTTP as well"));

    /** On by default in etcd, so whoever sets one to false expects an effect. */
    private static final Set<String> ALWAYS_ON = Set.of("strict-reconfig-check", "pre-vote");

    /** etcd's other names for Cairn's settings. */
    private static final Map<String, Setting> ALIASES = Map.of(
            "experimental-initial-corrupt-check", Setting.INITIAL_CORRUPT_CHECK,
            "experimental-corrupt-check-time", Setting.CORRUPT_CHECK_TIME,
            "experimental-compact-hash-check-enabled", Setting.COMPACT_HASH_CHECK,
            "experimental-compact-hash-check-time", Setting.COMPACT_HASH_CHECK_TIME);

    /** The feature gates that protect data. The others tune etcd's implementation. */
    private static final Map<String, Setting> GATES = Map.of(
            "InitialCorruptCheck", Setting.INITIAL_CORRUPT_CHECK, "CompactHashCheck", Setting.COMPACT_HASH_CHECK);

    /** Cairn always skips this check, so it is {@code false} that cannot be ignored. */
    private static final String SKIP_SAN = "(experimental-)?peer-skip-client-san-verification";

    static {
        REFUSED.put("peer-client-cert-file", "use one --peer-cert-file that is valid for servers and clients");
        REFUSED.put("peer-client-key-file", "use one --peer-key-file for both directions");
        REFUSED.put("peer-auto-tls", "it would let anybody in who speaks TLS; make certificates with 'cairn cert'");
        ignore("the JSON API needs no certificate of its own", "client-cert-file client-key-file");
        ignore("the certificate of --auto-tls is renewed by itself at a start", "self-signed-cert-validity");
        ignore(
                "a peer's address is not looked for in its certificate; see --peer-cert-allowed-cn",
                "peer-skip-client-san-verification experimental-peer-skip-client-san-verification");
        ignore(
                "checkpoints have settings of their own, --snapshot-entries and others",
                "snapshot-count max-snapshots"
                        + " max-wals snapshot-catchup-entries experimental-snapshot-catchup-entries");
        ignore("the log is in the data directory", "wal-dir");
        ignore("it follows from --election-timeout", "heartbeat-interval initial-election-tick-advance");
        // CandidateTest and LeaderMembersTest hold these two claims, and PowerLossIT the one about syncing.
        ignore("Cairn always does this", "strict-reconfig-check pre-vote");
        ignore("there is no v2 API", "enable-v2 v2-deprecation");
        ignore("Cairn always syncs its log", "unsafe-no-fsync");
        ignore(
                "the store is another one",
                "backend-bbolt-freelist-type backend-batch-interval backend-batch-limit"
                        + " memory-mlock experimental-memory-mlock compaction-batch-limit experimental-compaction-batch-limit"
                        + " compaction-sleep-interval experimental-compaction-sleep-interval"
                        + " bootstrap-defrag-threshold-megabytes experimental-bootstrap-defrag-threshold-megabytes");
        ignore(
                "a new leader takes the remaining times of leases from the old one, if that still runs",
                "experimental-enable-lease-checkpoint experimental-enable-lease-checkpoint-persist");
        ignore(
                "it tunes etcd's implementation",
                "experimental-txn-mode-write-with-shared-buffer experimental-stop-grpc-service-on-defrag");
        ignore(
                "etcd's defaults hold",
                "grpc-keepalive-min-time grpc-keepalive-interval"
                        + " grpc-keepalive-timeout socket-reuse-port socket-reuse-address raft-read-timeout raft-write-timeout"
                        + " downgrade-check-time experimental-downgrade-check-time");
        ignore(
                "conf/logback.xml says what is logged",
                "logger log-outputs log-level log-format enable-log-rotation"
                        + " log-rotation-config-json log-package-levels debug"
                        + " warning-apply-duration"
                        + " experimental-warning-apply-duration");
        ignore("it is --warning-unary-request-duration now", "experimental-warning-unary-request-duration");
        ignore("/metrics has one level of detail", "metrics");
        ignore("pprof is for programs written in Go", "enable-pprof");
        ignore(
                "write it without 'experimental-'",
                "experimental-enable-distributed-tracing experimental-distributed-tracing-address"
                        + " experimental-distributed-tracing-service-name experimental-distributed-tracing-instance-id"
                        + " experimental-distributed-tracing-sampling-rate");
        ignore(
                "--discovery is not supported",
                "discovery-dial-timeout discovery-request-timeout discovery-keepalive-time"
                        + " discovery-keepalive-timeout discovery-insecure-transport discovery-insecure-skip-tls-verify"
                        + " discovery-cert discovery-key discovery-cacert discovery-user discovery-password discovery-fallback"
                        + " discovery-proxy discovery-srv-name proxy proxy-failure-wait proxy-refresh-interval"
                        + " proxy-dial-timeout proxy-write-timeout proxy-read-timeout");
    }

    private EtcdFlags() {}

    private static void ignore(String why, String flags) {
        Arrays.stream(flags.split(" ")).forEach(flag -> IGNORED.put(flag, why));
    }

    /**
     * Translates a flag that Cairn has under another name, warns about one that has no effect, and rejects one that must not be ignored.
     *
     * @param text the flag's value; empty or false is accepted silently
     * @return false if etcd has no such flag
     */
    static boolean take(String key, String text, String origin, Layers layers) throws ConfigException {
        if (ALIASES.containsKey(key)) {
            layers.put(ALIASES.get(key), text, origin);
            return true;
        }
        if (key.equals("feature-gates")) {
            gates(text, origin, layers);
            return true;
        }
        if (key.matches(SKIP_SAN) && text.matches(EtcdValues.FALSE)) {
            throw new ConfigException(
                    "--" + key + "=false (" + origin
                            + ") is not supported: a peer's address is not looked for in its certificate; remove it, and restrict peers with --peer-cert-allowed-cn or --peer-cert-allowed-hostname");
        }
        String instead = REFUSED.get(key);
        String why = IGNORED.get(key);
        boolean off = text.matches(EtcdValues.FALSE) && !ALWAYS_ON.contains(key);
        if (!text.isEmpty() && !off) {
            if (instead != null) {
                throw new ConfigException("--" + key + " (" + origin + ") is not supported: " + instead);
            }
            if (why != null) {
                layers.warn("--" + key + " (" + origin + ") means nothing here: " + why);
            }
        }
        return instead != null || why != null;
    }

    /** Both gates are alpha in etcd, so {@code AllAlpha} sets those that are not named. */
    private static void gates(String text, String origin, Layers layers) {
        Map<String, String> gates = new LinkedHashMap<>();
        for (String gate : text.split(",")) {
            String[] pair = gate.split("=", 2);
            gates.put(pair[0].strip(), pair.length == 2 ? pair[1] : "");
        }
        GATES.forEach((gate, setting) -> {
            String value = gates.getOrDefault(gate, gates.get("AllAlpha"));
            if (value != null) {
                layers.put(setting, value, origin);
            }
        });
        gates.keySet().stream()
                .filter(gate -> !gate.isEmpty() && !gate.equals("AllAlpha") && !GATES.containsKey(gate))
                .forEach(gate -> layers.warn("the feature gate " + gate + " (" + origin + ") means nothing here"));
    }
}
