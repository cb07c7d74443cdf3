package io.cairn.tools.restore;

import io.cairn.consensus.directory.EtcdOrigin;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The data directory of a member of a new cluster.
 *
 * @param sourceRevision the last revision of the restored data; the new cluster usually begins above it
 * @param stateHash the hash of the restored state; members can form a cluster together only if their hashes are equal.
 *     It is 0 for the only member of a recovered cluster
 */
public record RestoredMember(String name, Path directory, long sourceRevision, int stateHash) {
    /** Makes the member's peer keep all key history by default, as etcd does. */
    public void markAsFromEtcd() throws IOException {
        EtcdOrigin.mark(directory);
    }
}
