package io.cairn.server.config;

import io.cairn.common.Version;
import io.cairn.consensus.directory.PersistedSettings;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Reads a peer's configuration. Precedence per setting, highest first: flags, CAIRN_ variables, ETCD_ variables, the
 * --config-file, the data directory, defaults. As with etcd, a file in etcd's format takes precedence over ETCD_
 * variables. The only I/O is reading that file, looking for earlier data, and opening a socket if a port must be chosen.
 */
public final class PeerConfigReader {
    static final String FROM_DATA_DIRECTORY = "from the data directory";

    private PeerConfigReader() {}

    /** Reads the settings for a peer's first startup, when there is no data directory to take values from. */
    public static PeerConfig read(String[] args, Map<String, String> env, Consumer<String> warnings)
            throws ConfigException {
        return read(args, env, warnings, directory -> Optional.empty());
    }

    /**
     * Reads the settings, or throws {@link ConfigException} with a one-line message for the operator.
     *
     * @param args {@code --flag=value} or {@code --flag value}; the last of several wins
     * @param env the environment, as returned by {@link System#getenv()}
     * @param warnings receives one line per ignored setting
     * @param directories reads the identity in a data directory
     */
    public static PeerConfig read(
            String[] args,
            Map<String, String> env,
            Consumer<String> warnings,
            Function<Path, Optional<PersistedSettings>> directories)
            throws ConfigException {
        return read(layers(args, env), true, warnings, directories);
    }

    /**
     * Reads the settings of an embedded peer, which ignores the environment and opens only the ports that its settings
     * name. It has a peer port if any setting names a peer URL.
     */
    public static PeerConfig readEmbedded(
            String[] args, Consumer<String> warnings, Function<Path, Optional<PersistedSettings>> directories)
            throws ConfigException {
        LayeredSettings layers = layers(args, Map.of());
        layers.putIfAbsent(Setting.LISTEN_CLIENT_URLS, "", SettingValue.DEFAULT);
        layers.putIfAbsent(Setting.LISTEN_METRICS_URLS, "", SettingValue.DEFAULT);
        boolean peerPort = Stream.of(
                        Setting.LISTEN_PEER_URLS, Setting.INITIAL_ADVERTISE_PEER_URLS, Setting.INITIAL_CLUSTER)
                .anyMatch(layers.given()::containsKey);
        return read(layers, peerPort, warnings, directories);
    }

    private static PeerConfig read(
            LayeredSettings layers,
            boolean peerPort,
            Consumer<String> warnings,
            Function<Path, Optional<PersistedSettings>> directories)
            throws ConfigException {
        try {
            EtcdValues values = new EtcdValues(layers);
            values.translateName();
            layers.get(Setting.NAME).requireLiteral();
            layers.get(Setting.DATA_DIR).requireLiteral();
            Optional<PersistedSettings> earlier =
                    directories.apply(layers.get(Setting.DATA_DIR).path());
            requireLiterals(layers, earlier.map(PersistedSettings::token));
            if (earlier.isEmpty()) {
                requireSameDataDirectory(layers, directories);
                new ReleaseData(directories).requireNotLeftBehind(layers.get(Setting.DATA_DIR));
            }
            earlier.ifPresent(start -> complete(layers, start));
            values.translate();
            boolean member = earlier.filter(PersistedSettings::isMember).isPresent();
            return new ConfigAssembly(layers, member, peerPort).config();
        } finally {
            layers.warnings().forEach(warnings);
        }
    }

    /** Checks each value, except for a token that the cluster already has, because a token cannot be changed. */
    private static void requireLiterals(LayeredSettings layers, Optional<String> token) throws ConfigException {
        for (SettingValue value : layers.given().values()) {
            if (value.setting() != Setting.INITIAL_CLUSTER_TOKEN || !token.equals(Optional.of(value.text()))) {
                value.requireLiteral();
            }
        }
    }

    /**
     * Fails if a data directory that was overridden by another source of settings holds a peer's data. Ignoring that
     * directory could create a new, empty cluster.
     */
    private static void requireSameDataDirectory(
            LayeredSettings layers, Function<Path, Optional<PersistedSettings>> directories) throws ConfigException {
        SettingValue ignored = layers.replaced(Setting.DATA_DIR).orElse(null);
        if (ignored != null && directories.apply(ignored.path()).isPresent()) {
            throw new ConfigException("--data-dir " + ignored.origin() + " is " + ignored.text()
                    + ", which holds a peer's data, but another directory "
                    + layers.get(Setting.DATA_DIR).origin() + " takes precedence; set both to the same directory");
        }
    }

    private static LayeredSettings layers(String[] args, Map<String, String> env) throws ConfigException {
        LayeredSettings layers = new LayeredSettings(env);
        SettingSources.etcdEnvironment(env, layers);
        SettingSources.environment(env, layers);
        SettingSources.flags(args, layers);
        layers.get(Setting.CONFIG_FILE).requireLiteral();
        Path path = layers.get(Setting.CONFIG_FILE).optionalPath();
        if (path == null) {
            return layers;
        }
        ConfigFile file = ConfigFile.read(path);
        layers = new LayeredSettings(env);
        if (file.isEtcdFormat()) {
            SettingSources.etcdEnvironment(env, layers);
            Map<Setting, SettingValue> variables = layers.given();
            SettingSources.file(file, layers);
            layers.warnOfReplaced(variables);
            layers.markAsEtcds();
        } else {
            SettingSources.file(file, layers);
            SettingSources.etcdEnvironment(env, layers);
        }
        SettingSources.environment(env, layers);
        SettingSources.flags(args, layers);
        return layers;
    }

    /**
     * Returns the text to print instead of starting a peer, if the arguments contain {@code --help} or {@code
     * --version}.
     */
    public static Optional<String> helpOrVersion(String[] args) {
        if (Arrays.asList(args).contains("--help")) {
            return Optional.of(help());
        }
        if (Arrays.asList(args).contains("--version")) {
            return Optional.of("cairn " + Version.current());
        }
        return Optional.empty();
    }

    static String help() {
        StringBuilder text = new StringBuilder("Usage: start-peer.sh [--flag=value | --flag value]...\n")
                .append("Runs one peer in the foreground. Flags override CAIRN_ variables (--data-dir is"
                        + " CAIRN_DATA_DIR),\n")
                .append("which override the file of --config-file, which overrides defaults.\n\n");
        for (Setting setting : Setting.values()) {
            text.append("  ").append(setting.flag()).append(' ').append(setting.placeholder());
            text.append("\n        ").append(setting.help());
            if (!setting.defaultText().isEmpty() && !setting.defaultText().contains("$")) {
                text.append(" (default ").append(setting.defaultText()).append(')');
            }
            text.append('\n');
        }
        return text.append("  --help, --version\n        print this or the version, and exit")
                .toString();
    }

    /** Fills in omitted settings from the values that an earlier run saved in the data directory. */
    private static void complete(LayeredSettings layers, PersistedSettings earlier) {
        if (earlier.name().equals(EtcdValues.DEFAULT_NAME)) {
            layers.putIfAbsent(Setting.NAME, earlier.name(), FROM_DATA_DIRECTORY);
        }
        layers.putIfAbsent(Setting.INITIAL_CLUSTER_TOKEN, earlier.token(), FROM_DATA_DIRECTORY);
        if (earlier.isMember()) {
            boolean secure = layers.get(Setting.LISTEN_PEER_URLS).text().contains("https://");
            layers.putIfAbsent(
                    Setting.INITIAL_ADVERTISE_PEER_URLS,
                    (secure ? "https://" : "http://") + earlier.peerAddress(),
                    FROM_DATA_DIRECTORY);
        }
    }
}
