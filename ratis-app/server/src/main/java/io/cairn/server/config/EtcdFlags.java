package io.cairn.server.config;

import java.util.Arrays;
import java.util.HashMap;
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

    static {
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
        ignore(
                "Cairn always does this",
                "strict-reconfig-check pre-vote"
                        + " experimental-initial-corrupt-check experimental-corrupt-check-time corrupt-check-time"
                        + " experimental-compact-hash-check-enabled experimental-compact-hash-check-time compact-hash-check-time");
        ignore("there is no v2 API", "enable-v2 v2-deprecation");
        ignore("Cairn always syncs its log", "unsafe-no-fsync");
        ignore(
                "the store is another one",
                "backend-bbolt-freelist-type backend-batch-interval backend-batch-limit"
                        + " memory-mlock experimental-memory-mlock compaction-batch-limit experimental-compaction-batch-limit"
                        + " compaction-sleep-interval experimental-compaction-sleep-interval"
                        + " bootstrap-defrag-threshold-megabytes experimental-bootstrap-defrag-threshold-megabytes");
        ignore(
                "Cairn's features are always on",
                "feature-gates experimental-enable-lease-checkpoint"
                        + " experimental-enable-lease-checkpoint-persist experimental-txn-mode-write-with-shared-buffer"
                        + " experimental-stop-grpc-service-on-defrag");
        ignore(
                "etcd's defaults hold",
                "max-concurrent-streams grpc-keepalive-min-time grpc-keepalive-interval"
                        + " grpc-keepalive-timeout socket-reuse-port socket-reuse-address raft-read-timeout raft-write-timeout"
                        + " downgrade-check-time experimental-downgrade-check-time");
        ignore(
                "conf/logback.xml says what is logged",
                "logger log-outputs log-level log-format enable-log-rotation"
                        + " log-rotation-config-json log-package-levels debug"
                        + " warning-apply-duration"
                        + " experimental-warning-apply-duration");
        ignore("it is --warning-unary-request-duration now", "experimental-warning-unary-request-duration");
        ignore("/metrics always has everything", "metrics enable-pprof");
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
     * Warns about a flag that has no effect, and rejects one that must not be ignored.
     *
     * @param text the flag's value; empty or false is accepted silently
     * @return false if etcd has no such flag
     */
    static boolean take(String key, String text, String origin, Layers layers) throws ConfigException {
        String instead = REFUSED.get(key);
        String why = IGNORED.get(key);
        boolean off = text.equals("false") && !ALWAYS_ON.contains(key);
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
}
