package io.cairn.server.config;

import io.cairn.common.Booleans;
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
    /** The prefix that many flags had before etcd 3.6. The tables in this class list the flags without the prefix. */
    private static final String EXPERIMENTAL = "experimental-";

    private static final String NO_DISCOVERY = "remove it, and list the initial members in --initial-cluster";

    /** Maps each ignored flag to what Cairn does instead. */
    private static final Map<String, String> IGNORED = new HashMap<>();

    /** Maps each rejected flag to what the operator should do instead. */
    private static final Map<String, String> REJECTED = new HashMap<>(Map.of(
            "force-new-cluster", "remove it; if the majority is lost, begin with 'cairn recover inspect DATA-DIR'",
            "discovery", NO_DISCOVERY,
            "discovery-token", NO_DISCOVERY,
            "discovery-endpoints", NO_DISCOVERY,
            "discovery-srv", NO_DISCOVERY));

    /**
     * The ignored flags that cause a warning even if they are set to false. They are on by default in etcd, so an
     * operator who turns one off expects an effect.
     */
    private static final Set<String> ALWAYS_ON = Set.of("strict-reconfig-check", "pre-vote");

    /** etcd's other names for Cairn's settings. */
    private static final Map<String, Setting> ALIASES =
            Map.of("compact-hash-check-enabled", Setting.COMPACT_HASH_CHECK);

    /** The feature gates that protect data. The others tune etcd's implementation. */
    private static final Map<String, Setting> GATES = Map.of(
            "InitialCorruptCheck", Setting.INITIAL_CORRUPT_CHECK, "CompactHashCheck", Setting.COMPACT_HASH_CHECK);

    /**
     * The flag that disables etcd's check of a peer's address against its certificate. Cairn always skips that check,
     * so it rejects the value {@code false}.
     */
    private static final String SKIP_SAN = "peer-skip-client-san-verification";

    static {
        REJECTED.put(
                "peer-client-cert-file",
                "remove it, and use one --peer-cert-file that is valid for servers and clients");
        REJECTED.put("peer-client-key-file", "remove it, and use one --peer-key-file for both directions");
        REJECTED.put(
                "peer-auto-tls",
                "it would admit any TLS client as a peer; remove it, make certificates with 'cairn cert', and set"
                        + " --peer-cert-file, --peer-key-file and --peer-trusted-ca-file");
        ignore("the JSON API needs no certificate of its own", "client-cert-file client-key-file");
        ignore("the certificate of --auto-tls is renewed automatically at startup", "self-signed-cert-validity");
        ignore("a peer's address is not checked against its certificate; see --peer-cert-allowed-cn", SKIP_SAN);
        ignore(
                "use --snapshot-entries and the other --snapshot- flags",
                "snapshot-count max-snapshots" + " max-wals snapshot-catchup-entries");
        ignore("the Raft log is in the data directory", "wal-dir");
        ignore("it is derived from --election-timeout", "heartbeat-interval initial-election-tick-advance");
        // CandidateIT and MemberChangeExecutorTest verify that pre-vote and the strict reconfiguration check are always
        // on. PowerLossIT verifies that the Raft log is always synced.
        ignore("Cairn always does this", "strict-reconfig-check pre-vote");
        ignore("there is no v2 API", "enable-v2 enable-v2v3 v2-deprecation");
        ignore("Cairn always syncs its Raft log", "unsafe-no-fsync");
        ignore(
                "Cairn stores data in RocksDB, not bbolt",
                "backend-bbolt-freelist-type backend-batch-interval backend-batch-limit memory-mlock"
                        + " compaction-batch-limit compaction-sleep-interval bootstrap-defrag-threshold-megabytes");
        ignore(
                "a new leader takes the remaining times of leases from the old one, if that still runs",
                "enable-lease-checkpoint enable-lease-checkpoint-persist");
        ignore(
                "it tunes etcd's implementation",
                "txn-mode-write-with-shared-buffer stop-grpc-service-on-defrag wait-cluster-ready-timeout");
        ignore(
                "etcd's defaults apply",
                "grpc-keepalive-min-time grpc-keepalive-interval"
                        + " grpc-keepalive-timeout socket-reuse-port socket-reuse-address raft-read-timeout raft-write-timeout"
                        + " downgrade-check-time");
        ignore(
                "logging is configured in conf/logback.xml",
                "logger log-outputs log-level log-format enable-log-rotation"
                        + " log-rotation-config-json log-package-levels log-output debug warning-apply-duration");
        ignore("/metrics has one level of detail", "metrics");
        ignore("pprof is for programs written in Go", "enable-pprof");
        ignore(
                "--discovery is not supported",
                "discovery-dial-timeout discovery-request-timeout discovery-keepalive-time"
                        + " discovery-keepalive-timeout discovery-insecure-transport discovery-insecure-skip-tls-verify"
                        + " discovery-cert discovery-key discovery-cacert discovery-user discovery-password discovery-fallback"
                        + " discovery-proxy discovery-srv-name proxy proxy-failure-wait proxy-refresh-interval"
                        + " proxy-dial-timeout proxy-write-timeout proxy-read-timeout");
    }

    private EtcdFlags() {}

    private static void ignore(String reason, String flags) {
        Arrays.stream(flags.split(" ")).forEach(flag -> IGNORED.put(flag, reason));
    }

    /**
     * Handles one flag: stores it if Cairn has the setting under this or another name, warns if it has no effect, and
     * rejects it if it must not be ignored.
     *
     * @param text the flag's value; empty or false is accepted silently
     * @return false if the flag is unknown, or not allowed in a file
     */
    static boolean accept(String key, String text, String origin, LayeredSettings layers) throws ConfigException {
        String name = key.startsWith(EXPERIMENTAL) ? key.substring(EXPERIMENTAL.length()) : key;
        Setting setting = Setting.ofKey(name).filter(Setting::allowedInFile).orElse(ALIASES.get(name));
        if (setting != null) {
            layers.put(setting, text, origin);
            return true;
        }
        if (key.equals("feature-gates")) {
            gates(text, origin, layers);
            return true;
        }
        if (name.equals(SKIP_SAN) && isFalse(text)) {
            throw new ConfigException(
                    "--" + key + "=false (" + origin
                            + ") is not supported: a peer's address is not checked against its certificate; remove it, and restrict peers with --peer-cert-allowed-cn or --peer-cert-allowed-hostname");
        }
        String instead = REJECTED.get(name);
        String reason = IGNORED.get(name);
        boolean off = isFalse(text) && !ALWAYS_ON.contains(key);
        if (!text.isEmpty() && !off) {
            if (instead != null) {
                throw new ConfigException("--" + key + " (" + origin + ") is not supported: " + instead);
            }
            if (reason != null) {
                layers.warn("--" + key + " (" + origin + ") has no effect: " + reason);
            }
        }
        return instead != null || reason != null;
    }

    private static boolean isFalse(String text) {
        return !Booleans.parse(text).orElse(true);
    }

    /**
     * Applies {@code --feature-gates}. Both supported gates are alpha in etcd, so {@code AllAlpha} sets each gate that
     * is not named explicitly.
     */
    private static void gates(String text, String origin, LayeredSettings layers) {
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
                .forEach(gate -> layers.warn("the feature gate " + gate + " (" + origin + ") has no effect"));
    }
}
