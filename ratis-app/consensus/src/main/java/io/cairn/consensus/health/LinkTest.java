package io.cairn.consensus.health;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.store.model.Configuration;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Measures how long this follower would take to send a leader's load to a majority without the leader. It sends the
 * bytes instead of inferring the time from one ping, because a rate limiter lets a short burst pass at full speed.
 * Thread-safe; never blocks.
 */
record LinkTest(long ownId, long leader, Configuration members, PeerCalls calls, HealthLimits limits, Clock clock) {
    /** The size of the first ping. Sizes then double, so a slow link is never sent much more than it has carried. */
    private static final int PING_BYTES_MIN = 32 << 10;

    /** The largest ping, which is small compared with the smallest heap. */
    private static final int PING_BYTES_MAX = 256 << 10;

    /**
     * Completes with the time for this many bytes in nanoseconds, or empty if no majority responds. For 0 bytes, that
     * is one round trip. A test that has lasted {@link HealthLimits#delayMin} ends, and the rest of the bytes are
     * assumed to follow at the observed rate.
     */
    CompletableFuture<OptionalLong> run(long bytes) {
        return send(bytes, 0, clock.nanoTime());
    }

    private CompletableFuture<OptionalLong> send(long bytes, long sentBefore, long startNanos) {
        long size = Math.min(bytes - sentBefore, Math.min(sentBefore + PING_BYTES_MIN, PING_BYTES_MAX));
        return pingMajority((int) size).thenCompose(reached -> {
            long sent = sentBefore + size;
            long nanos = clock.nanoTime() - startNanos;
            if (reached && sent < bytes && nanos < limits.delayMin().toNanos()) {
                return send(bytes, sent, startNanos);
            }
            long total = sent == bytes ? nanos : (long) ((double) nanos * bytes / sent);
            return CompletableFuture.completedFuture(reached ? OptionalLong.of(total) : OptionalLong.empty());
        });
    }

    /** Completes with true as soon as this peer and the voters that respond form a majority, and otherwise with false. */
    private CompletableFuture<Boolean> pingMajority(int bytes) {
        Set<Long> reached = ConcurrentHashMap.newKeySet();
        reached.add(ownId);
        CompletableFuture<Boolean> majority = new CompletableFuture<>();
        CompletableFuture<?>[] pings = members.voterIds().stream()
                .filter(voter -> voter != ownId && voter != leader)
                .map(voter -> calls.ping(voter, bytes, limits.electionTimeout()).whenComplete((pong, failure) -> {
                    if (failure == null && reached.add(voter) && members.isMajority(reached)) {
                        majority.complete(true);
                    }
                }))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(pings).whenComplete((all, failure) -> majority.complete(false));
        return majority;
    }
}
