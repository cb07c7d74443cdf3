package io.cairn.consensus;

import java.util.function.BooleanSupplier;

/**
 * The origin of a request that may be queued.
 *
 * @param client the client whose fair share the request counts against
 * @param cancellation true once the caller has abandoned the request; called on any thread, and must not block
 */
public record Requester(ClientId client, BooleanSupplier cancellation) {
    /** The application that embeds the peer. */
    public static final Requester LOCAL = of(ClientId.LOCAL);

    /** The cluster's own work, such as lease expiry. It has priority over all clients. */
    public static final Requester CLUSTER = of(ClientId.LOCAL);

    /** Returns a requester that never cancels. */
    public static Requester of(ClientId client) {
        return new Requester(client, () -> false);
    }

    /** Returns whether the caller has abandoned the request, so that work that has not begun may be dropped. */
    public boolean isCancelled() {
        return cancellation.getAsBoolean();
    }

    @SuppressWarnings("ReferenceEquality") // Only identity distinguishes CLUSTER from LOCAL.
    public boolean isCluster() {
        return this == CLUSTER;
    }
}
