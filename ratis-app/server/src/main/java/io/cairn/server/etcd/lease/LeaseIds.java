package io.cairn.server.etcd.lease;

import java.security.SecureRandom;

/**
 * Random lease ids for clients that supply none. Chosen before proposing, since applying a command must be
 * deterministic. Thread-safe.
 */
public final class LeaseIds {
    private final SecureRandom random = new SecureRandom();

    /** A positive id. 63 random bits make a collision unlikely; the second grant would be rejected. */
    public long next() {
        return random.nextLong(1, Long.MAX_VALUE);
    }
}
