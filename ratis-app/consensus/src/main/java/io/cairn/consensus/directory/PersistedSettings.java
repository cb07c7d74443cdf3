package io.cairn.consensus.directory;

import org.jspecify.annotations.Nullable;

/**
 * The {@code --initial-} settings that are stored in a data directory. As with etcd, the flags may be omitted once they
 * are stored.
 *
 * @param peerAddress the host:port under which the peer became a member; null until it is a member
 */
public record PersistedSettings(
        String name, String token, @Nullable String peerAddress) {

    public boolean isMember() {
        return peerAddress != null;
    }
}
