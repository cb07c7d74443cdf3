package io.cairn.server.etcd.lease;

import java.security.SecureRandom;

/**
 * Random lease ids for clients that supply none. Chosen before proposing, since applying a command must be
 * deterministic. Thread-safe.
 */
public final class LeaseIds {
    private final SecureRandom random = new SecureRandom();

    /**
     * Returns a positive id. With 63 random bits a collision is unlikely, and it would only cause the second grant to
     * be rejected.
     */
    public long next() {
        return random.nextLong(1, Long.MAX_VALUE);
    }
}
