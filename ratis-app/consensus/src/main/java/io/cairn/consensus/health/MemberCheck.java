package io.cairn.consensus.health;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Tests members before the leader relies on them. Thread-safe; never blocks. */
@FunctionalInterface
public interface MemberCheck {
    /**
     * Completes within a few seconds with a view in which each of these members is available only if it has responded
     * and has acknowledged an entry since this call. Never fails.
     */
    CompletableFuture<ClusterHealth> check(List<Long> members);
}
