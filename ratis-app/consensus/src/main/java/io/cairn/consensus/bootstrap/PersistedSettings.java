package io.cairn.consensus.bootstrap;

import org.jspecify.annotations.Nullable;

/**
 * What a data directory has kept of the {@code --initial-} settings. As with etcd, they may be left out once it has them.
 *
 * @param peerAddress the host:port under which the peer became a member; null until it is one
 */
public record PersistedSettings(
        String name, String token, @Nullable String peerAddress) {

    public boolean isMember() {
        return peerAddress != null;
    }
}
