package io.cairn.server.config;

import org.jspecify.annotations.Nullable;

/**
 * What a data directory has kept of the {@code --initial-} settings. As with etcd, they may be left out once it has them.
 *
 * @param peerAddress the host:port under which the peer became a member; null until it is one
 */
public record EarlierStart(
        String name, String token, @Nullable String peerAddress) {
    static final String ORIGIN = "from the data directory";

    boolean isMember() {
        return peerAddress != null;
    }

    /** Supplies the settings that were left out. */
    void complete(Layers layers) {
        if (name.equals(EtcdValues.DEFAULT_NAME)) {
            layers.putIfAbsent(Setting.NAME, name, ORIGIN);
        }
        layers.putIfAbsent(Setting.INITIAL_CLUSTER_TOKEN, token, ORIGIN);
        if (isMember()) {
            boolean secure = layers.get(Setting.LISTEN_PEER_URLS).text().contains("https://");
            layers.putIfAbsent(
                    Setting.INITIAL_ADVERTISE_PEER_URLS, (secure ? "https://" : "http://") + peerAddress, ORIGIN);
        }
    }
}
