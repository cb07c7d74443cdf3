package io.cairn.server.config;

import io.cairn.common.HostPort;
import io.cairn.consensus.directory.EtcdOrigin;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Translates etcd's special values into ordinary ones, so that {@link ConfigAssembly} need not handle them. */
final class EtcdValues {
    private static final List<Setting> ZERO_IS_DEFAULT = List.of(
            Setting.QUOTA_BACKEND_BYTES,
            Setting.AUTH_TOKEN_TTL,
            Setting.WATCH_PROGRESS_NOTIFY_INTERVAL,
            Setting.CORRUPT_CHECK_TIME,
            Setting.COMPACT_HASH_CHECK_TIME);

    /** The quota that represents etcd's "no quota". It is larger than any disk. */
    private static final String UNLIMITED = "4TiB";

    static final String DEFAULT_NAME = "default";

    private static final String ANY_PORT = ":0";

    private final LayeredSettings layers;
    private final Set<Integer> chosenPorts = new HashSet<>();

    EtcdValues(LayeredSettings layers) {
        this.layers = layers;
    }

    void translate() throws ConfigException {
        numbers();
        history();
        initialCluster();
        choosePorts(Setting.LISTEN_CLIENT_URLS, Setting.ADVERTISE_CLIENT_URLS);
        choosePorts(Setting.LISTEN_PEER_URLS, Setting.INITIAL_ADVERTISE_PEER_URLS, Setting.INITIAL_CLUSTER);
        choosePorts(Setting.LISTEN_METRICS_URLS);
        onePeerUrl();
        singleMember();
    }

    private void numbers() {
        ZERO_IS_DEFAULT.forEach(setting -> replaceIf(setting, "0(m?s)?", setting.defaultText()));
        replaceIf(Setting.QUOTA_BACKEND_BYTES, "-\\d+", UNLIMITED);
    }

    /** etcd keeps all history unless it is configured to compact, and its applications may rely on that. */
    private void history() throws ConfigException {
        if (layers.areEtcds()
                || EtcdOrigin.isMarked(layers.get(Setting.DATA_DIR).path())) {
            layers.putIfAbsent(Setting.AUTO_COMPACTION_RETENTION, "0", SettingValue.DEFAULT);
        }
    }

    private void replaceIf(Setting setting, String pattern, String text) {
        if (text(setting).matches(pattern)) {
            layers.replace(setting, text);
        }
    }

    /**
     * Translates the peer's name. This is a separate step, since the data directory may depend on the name, and the
     * other values may depend on the data directory.
     */
    void translateName() {
        if (layers.get(Setting.NAME).isDefault()
                && isAlone()
                && text(Setting.INITIAL_CLUSTER).startsWith(DEFAULT_NAME + "=")) {
            layers.replace(Setting.NAME, DEFAULT_NAME);
        }
    }

    /**
     * Tolerates the trailing comma that templates leave, and the nameless entries that {@code member add} prints for
     * members that have not started.
     */
    private void initialCluster() {
        SettingValue given = layers.get(Setting.INITIAL_CLUSTER);
        String members = given.text().replaceFirst(",$", "");
        if (!members.equals(given.text())) {
            layers.warn(given.message("ends with a comma; is a member missing?"));
        }
        if (text(Setting.INITIAL_CLUSTER_STATE).equals("existing")) {
            members = members.replaceAll(",=[^,]*", "").replaceFirst("^=[^,]*,", "");
        }
        if (!members.equals(given.text())) {
            layers.replace(Setting.INITIAL_CLUSTER, members);
        }
    }

    /** Resolves port 0 before binding, because the member list needs the actual port. */
    private void choosePorts(Setting listen, Setting... advertising) throws ConfigException {
        for (String url : Addresses.urls(layers.get(listen))) {
            if (url.startsWith("http") && url.endsWith(ANY_PORT)) {
                String chosen = url.substring(0, url.lastIndexOf(':') + 1) + freePort(layers.get(listen));
                layers.warn(layers.get(listen).message("listening on " + chosen));
                replaceUrl(url, chosen, listen);
                replaceUrl(url, chosen, advertising);
            }
        }
    }

    private int freePort(SettingValue given) throws ConfigException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return chosenPorts.add(socket.getLocalPort()) ? socket.getLocalPort() : freePort(given);
        } catch (IOException e) {
            throw given.invalid("no port is free: " + e.getMessage());
        }
    }

    private void replaceUrl(String url, String other, Setting... settings) {
        for (Setting setting : settings) {
            if (text(setting).contains(url)) {
                layers.replace(setting, text(setting).replace(url, other));
            }
        }
    }

    /**
     * Keeps only one of several peer listen URLs: Ratis listens on one address, and peers call only the advertised
     * address.
     */
    private void onePeerUrl() throws ConfigException {
        SettingValue listen = layers.get(Setting.LISTEN_PEER_URLS);
        List<HostPort> all = Addresses.several(listen);
        if (all.size() > 1) {
            SettingValue given = layers.get(Setting.INITIAL_ADVERTISE_PEER_URLS);
            if (given.isDefault()) {
                throw listen.invalid("set " + given.setting().flag() + " to the URL that other peers use");
            }
            HostPort advertised = Addresses.one(given);
            HostPort called = all.stream()
                    .max(Comparator.<HostPort, Boolean>comparing(advertised::equals)
                            .thenComparing(endpoint -> endpoint.port() == advertised.port())
                            .thenComparing(endpoint -> endpoint.loopback() == advertised.loopback()))
                    .orElseThrow();
            layers.warn(listen.message("only one peer URL is supported; listening on " + called.url()));
            layers.replace(Setting.LISTEN_PEER_URLS, called.url());
        }
    }

    /**
     * Replaces an advertised 0.0.0.0 with the loopback address in a single-member cluster, where it is harmless.
     * Container command lines often advertise it.
     */
    private void singleMember() throws ConfigException {
        SettingValue given = layers.get(Setting.INITIAL_ADVERTISE_PEER_URLS);
        HostPort advertised = Addresses.one(given);
        if (advertised.wildcard() && isAlone()) {
            String local = new HostPort("127.0.0.1", advertised.port(), advertised.secure()).url();
            layers.warn(given.message("advertising " + local + " instead, so peers on other machines cannot join"));
            replaceUrl(given.text(), local, Setting.INITIAL_ADVERTISE_PEER_URLS, Setting.INITIAL_CLUSTER);
        }
    }

    private boolean isAlone() {
        return text(Setting.INITIAL_CLUSTER_STATE).equals("new")
                && !text(Setting.INITIAL_CLUSTER).contains(",");
    }

    private String text(Setting setting) {
        return layers.get(setting).text();
    }
}
