package io.cairn.explorer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Checks that reads and writes are linearizable. Each write puts a new key, and each read returns all keys with their
 * values. The revisions therefore give the only possible order, and no search is needed. Thread-safe.
 */
final class ClientHistory {
    /** The revision of a store without keys. */
    private static final long FIRST_REVISION = 1;

    private final Observations observations;
    private final Map<Long, String> keys = new HashMap<>();
    private final Set<String> rejected = new HashSet<>();
    private long latest = FIRST_REVISION;

    ClientHistory(Observations observations) {
        this.observations = observations;
    }

    /** Returns the highest revision that any client has seen. A request that begins now must take effect after it. */
    synchronized long latest() {
        return latest;
    }

    /**
     * Checks and records an acknowledged write.
     *
     * @param before the value of {@link #latest} when the write began
     */
    synchronized void written(String peer, long before, String key, long revision) {
        observations.count("writes acknowledged");
        if (revision <= before) {
            observations.violation("lost write: " + peer + " wrote at revision " + revision + ", after " + before);
        }
        saw(peer, key, revision);
        latest = Math.max(latest, revision);
    }

    /** Records a write that the store has rejected, so that no client may ever see its key. */
    synchronized void rejected(String key) {
        observations.count("writes rejected for lack of space");
        rejected.add(key);
        keys.values().forEach(this::requireNotRejected);
    }

    /**
     * Checks and records a linearizable read.
     *
     * @param before the value of {@link #latest} when the read began
     * @param found the keys by the revision that wrote them
     */
    synchronized void read(String peer, long before, long revision, Map<Long, String> found) {
        observations.count("linearizable reads");
        if (revision < before) {
            observations.violation("stale read: " + peer + " returned revision " + revision + ", after " + before);
        }
        if (found.size() != revision - FIRST_REVISION) {
            observations.violation(
                    "lost or repeated write: " + peer + " has " + found.size() + " keys at revision " + revision);
        }
        found.forEach((written, key) -> saw(peer, key, written));
        latest = Math.max(latest, revision);
    }

    private void saw(String peer, String key, long revision) {
        requireNotRejected(key);
        String other = keys.putIfAbsent(revision, key);
        if (other != null && !other.equals(key)) {
            observations.violation(
                    "two histories: revision " + revision + " wrote " + other + ", but " + key + " on " + peer);
        }
    }

    private void requireNotRejected(String keyAndValue) {
        String key = keyAndValue.split("=", 2)[0];
        if (rejected.contains(key)) {
            observations.violation("rejected write: " + key + " was rejected, but exists");
        }
    }
}
