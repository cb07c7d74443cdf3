package io.cairn.server.config;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The table of all settings, with one constant for each. The flag, the environment variable, the key in the file,
 * {@code --help} and conf/peer.properties all come from this table. {@code DATA_DIR} is {@code --data-dir}, so renaming
 * a constant renames its flag.
 *
 * <p>A default may refer to another setting as {@code ${flag}}, and to the default parent of data directories as
 * {@code ${CAIRN_DATA}}.
 */
enum Setting {
    NAME("NAME", "n1", "name of this peer; must be unique in the cluster"),
    DATA_DIR(
            "DIR",
            "${CAIRN_DATA}/${name}",
            "directory for the Raft log, store and snapshots; defaults to <name> under CAIRN_DATA, or data/<name>"),
    STATE_MACHINE(
            "FILE",
            "",
            "jar or single .java file with the state machine; the cluster stores the code, so deploy a"
                    + " changed file with 'cairn machine reload'"),

    LISTEN_CLIENT_URLS("URL,...", "http://127.0.0.1:2379", "URLs to listen on for client requests (etcd v3 API)"),
    LISTEN_CLIENT_HTTP_URLS(
            "URL,...",
            "",
            "additional client URLs, on the same hosts as listen-client-urls; unlike in etcd, every"
                    + " client URL serves both gRPC and HTTP"),
    ADVERTISE_CLIENT_URLS(
            "URL,...",
            "${listen-client-urls}",
            "client URLs to publish in the member list; defaults to listen-client-urls"),
    LISTEN_PEER_URLS("URL", "http://127.0.0.1:2380", "URL to listen on for other peers"),
    INITIAL_ADVERTISE_PEER_URLS(
            "URL", "${listen-peer-urls}", "URL that other peers use to reach this one; defaults to listen-peer-urls"),
    INITIAL_CLUSTER(
            "NAME=URL,...",
            "${name}=${initial-advertise-peer-urls}",
            "names and peer URLs of all initial members, including this one; defaults to this peer alone"),
    INITIAL_CLUSTER_STATE("new|existing", "new", "whether to bootstrap a new cluster or join an existing one"),
    INITIAL_CLUSTER_TOKEN(
            "TEXT",
            "cairn",
            "token that distinguishes clusters created with the same addresses; must be the same on every peer"),
    LISTEN_METRICS_URLS(
            "URL,...",
            "http://127.0.0.1:2381",
            "HTTP URLs to listen on for metrics, health checks and the status page; they give no access to keys"),
    ENABLE_GRPC_GATEWAY("true|false", "true", "serve the JSON API under /v3/ on the client URLs"),
    CORS(
            "ORIGIN,...",
            "",
            "origins of other web pages that may call the client URLs, such as https://app.example; * allows any"),
    HOST_WHITELIST(
            "HOST,...",
            "",
            "host names accepted in HTTP requests without TLS; * allows any; by default, requests from"
                    + " web pages must use one of this peer's own host names"),
    CERT_FILE("FILE", "", "certificate chain (PEM) for https:// client URLs"),
    KEY_FILE("FILE", "", "private key (PEM) for cert-file"),
    TRUSTED_CA_FILE(
            "FILE", "", "CA certificates (PEM) used to verify clients; if set, clients must present a certificate"),
    CLIENT_CERT_AUTH(
            "true|false",
            "false",
            "require a client certificate, and use its common name as the user unless the client logs in"),
    CLIENT_CERT_ALLOWED_HOSTNAME(
            "HOST,...",
            "",
            "accept only client certificates valid for one of these host names or IP addresses; empty allows any"),
    AUTO_TLS(
            "true|false",
            "false",
            "generate a certificate for https:// client URLs if cert-file is unset; its CA is <data-dir>/auto-tls/ca.pem"),
    CLIENT_CRL_FILE("FILE", "", "revocation list (PEM or DER) for client certificates"),
    TLS_MIN_VERSION("TLS1.2|TLS1.3", "TLS1.2", "minimum TLS version for clients and peers"),
    TLS_MAX_VERSION("TLS1.2|TLS1.3", "TLS1.3", "maximum TLS version for clients and peers"),
    CIPHER_SUITES(
            "NAME,...", "", "TLS 1.2 cipher suites for clients and peers, by IANA name; defaults to all secure suites"),
    PEER_CERT_FILE("FILE", "", "certificate chain (PEM) for https:// peer URLs"),
    PEER_KEY_FILE("FILE", "", "private key (PEM) for peer-cert-file"),
    PEER_TRUSTED_CA_FILE(
            "FILE", "", "CA certificates (PEM) used to verify other peers; required for https:// peer URLs"),
    PEER_CLIENT_CERT_AUTH(
            "true|false", "false", "require a certificate from other peers; implied by peer-trusted-ca-file"),
    PEER_CERT_ALLOWED_CN(
            "NAME,...",
            "",
            "common names allowed in peer certificates; empty allows any certificate that is valid for servers"),
    PEER_CERT_ALLOWED_HOSTNAME(
            "HOST,...",
            "",
            "accept only peer certificates valid for one of these host names or IP addresses; empty allows any"),
    PEER_CRL_FILE("FILE", "", "revocation list (PEM or DER) for peer certificates"),
    RAFT_LOG_MAX_BYTES(
            "SIZE",
            "128MiB",
            "hard limit on the size of the Raft log on disk; at least 64MiB; the default grows to 1/1024 of a quota above 128GiB"),
    SNAPSHOT_RAFT_LOG_BYTES(
            "SIZE",
            "32MiB",
            "take a snapshot when the Raft log has grown by this much; at most half of raft-log-max-bytes"),
    // The default limits the replay time at startup. A new JVM on a busy machine may replay fewer than 1,000 entries
    // per second.
    SNAPSHOT_ENTRIES("COUNT", "10000", "take a snapshot after this many Raft log entries"),
    SNAPSHOT_AGE("DURATION", "30m", "take a snapshot when the last one is this old and data has changed"),
    SNAPSHOT_KEEP("COUNT", "2", "number of snapshots to keep, from 2 to 100"),
    TRANSFER_MAX_RATE(
            "SIZE",
            "0",
            "maximum total bytes per second for sending snapshots to other peers; at least 256KiB, or 0 for no limit"),
    MEMORY_LIMIT(
            "SIZE|auto",
            "auto",
            "total memory for the heap, buffers and caches; at least 256MiB; auto uses the cgroup's"
                    + " limit, or 1GiB if there is none"),
    QUOTA_BACKEND_BYTES(
            "SIZE",
            "8GiB",
            "storage quota; writes that add data are rejected when the store reaches this size; at most 4TiB"),
    DISK_WARN_BYTES("SIZE", "2GiB", "warn when free disk space falls below this; 0 disables the warning"),
    DISK_PURGE_BYTES(
            "SIZE",
            "1GiB",
            "take snapshots and purge the Raft log early when free disk space falls below this; 0 disables the check"),
    DISK_REFUSE_BYTES(
            "SIZE",
            "512MiB",
            "give up leadership when free disk space falls below this, until it is 25% above this"
                    + " value again; writes need a majority of peers with enough space; 0 disables the check"),
    DISK_RESERVE_BYTES(
            "SIZE",
            "32MiB",
            "disk space to reserve for the Raft log, released when free space falls below both this"
                    + " and 16MiB; 0 disables the reserve"),
    AUTO_COMPACTION_MODE(
            "periodic|revision",
            "periodic",
            "whether auto-compaction-retention is a duration (periodic) or a number of revisions (revision)"),
    AUTO_COMPACTION_RETENTION(
            "DURATION|COUNT",
            "1h",
            "how much key history automatic compaction keeps; a plain number means hours, or revisions"
                    + " in revision mode; 0 disables automatic compaction, and is the default with an etcd configuration or imported data"),
    INITIAL_CORRUPT_CHECK(
            "true|false",
            "false",
            "run a full integrity check at startup, and wait up to 30s for its result before serving clients"),
    CORRUPT_CHECK_TIME(
            "DURATION",
            "24h",
            "interval between full integrity checks, in which all members read and compare all their"
                    + " data; 0h disables them, but 0 and 0s select the default"),
    COMPACT_HASH_CHECK("true|false", "false", "also run a full integrity check after each compaction"),
    COMPACT_HASH_CHECK_TIME(
            "DURATION", "1m", "minimum time after an integrity check before compact-hash-check starts another one"),
    ELECTION_TIMEOUT(
            "DURATION",
            "1s",
            "time without a leader before starting an election, randomized up to twice this value; 200ms to 50s; a"
                    + " plain number means milliseconds"),
    MAX_REQUEST_BYTES("SIZE", "1536KiB", "maximum size of a write request; at most 10MiB"),
    MAX_TXN_OPS("COUNT", "128", "maximum number of operations in a transaction"),
    MAX_CONCURRENT_STREAMS(
            "COUNT",
            "0",
            "maximum number of concurrent calls per connection; 0 allows as many as fit in the memory limit"),
    WATCH_PROGRESS_NOTIFY_INTERVAL(
            "DURATION", "10m", "interval between progress notifications for idle watches that request them"),
    WARNING_UNARY_REQUEST_DURATION(
            "DURATION",
            "300ms",
            "log requests that take longer than this, and what they waited for; at most one line per second"),
    ENABLE_DISTRIBUTED_TRACING("true|false", "false", "send request traces to an OpenTelemetry collector"),
    DISTRIBUTED_TRACING_ADDRESS(
            "HOST:PORT", "localhost:4317", "address of the trace collector (OTLP over gRPC, without TLS)"),
    DISTRIBUTED_TRACING_SERVICE_NAME(
            "NAME", "cairn", "service.name reported in traces; use the same value on every peer"),
    DISTRIBUTED_TRACING_INSTANCE_ID(
            "NAME", "", "service.instance.id reported in traces; defaults to the name of this peer"),
    DISTRIBUTED_TRACING_SAMPLING_RATE(
            "COUNT", "0", "number of requests to trace per million, in addition to those already traced by the client"),
    LEADER_PRIORITY("COUNT", "0", "the healthy voter with the highest priority becomes the leader; 0 to 100"),
    ZONE("NAME", "", "name of the zone, rack or region whose peers may fail together"),
    MAX_LEARNERS("COUNT", "1", "maximum number of learners; the leader's setting applies"),
    AUTH_TOKEN(
            "simple|jwt,...",
            "simple",
            "authentication token type: simple, or jwt,sign-method=RS256,priv-key=FILE,pub-key=FILE,ttl=5m"),
    AUTH_TOKEN_TTL(
            "SECONDS|DURATION", "300", "idle time after which a simple token expires; a plain number means seconds"),
    BCRYPT_COST("COUNT", "10", "bcrypt cost of password hashes, 4 to 31; each step doubles the work"),
    SUPERVISE("true|false", "false", "make start-peer.sh restart the peer after a fault, with a backoff of 1s to 30s"),
    CONFIG_FILE(
            "FILE",
            "",
            "file to read settings from: key=value lines (flag names without the leading --), or etcd's YAML");

    private static final String ENV_PREFIX = "CAIRN_";

    private final String key;
    private final String placeholder;
    private final String defaultText;
    private final String help;

    Setting(String placeholder, String defaultText, String help) {
        this.key = name().toLowerCase(Locale.ROOT).replace('_', '-');
        this.placeholder = placeholder;
        this.defaultText = defaultText;
        this.help = help;
    }

    static Optional<Setting> ofKey(String key) {
        return Arrays.stream(values()).filter(row -> row.key.equals(key)).findFirst();
    }

    /** Returns the key in a configuration file: the flag without its leading dashes. */
    String key() {
        return key;
    }

    String flag() {
        return "--" + key;
    }

    String variable() {
        return ENV_PREFIX + name();
    }

    String placeholder() {
        return placeholder;
    }

    /** Returns the default value, which may refer to other settings as the class comment describes. */
    String defaultText() {
        return defaultText;
    }

    String help() {
        return help;
    }

    /** Returns whether the flag may be given without a value. */
    boolean isSwitch() {
        return placeholder.equals("true|false");
    }

    boolean isPath() {
        return placeholder.equals("DIR") || placeholder.equals("FILE");
    }

    boolean hasUrls() {
        return placeholder.contains("URL");
    }

    /** Returns whether a configuration file may contain this setting; it cannot name another configuration file. */
    boolean allowedInFile() {
        return this != CONFIG_FILE;
    }
}
