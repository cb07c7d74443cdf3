package io.cairn.server.rpc;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Role;

/**
 * Information about this peer that is cheap to read, for response headers and status. Safe for any thread; never
 * blocks.
 */
public interface PeerInfo {
    long memberId();

    long clusterId();

    long term();

    /** The leader's id, or 0 if unknown. */
    long leaderId();

    Role role();

    default boolean isLearner() {
        return role() == Role.LISTENER;
    }

    /** Whether the disk hangs, so that a call that must respond had better not access it. */
    boolean isDiskStalled();

    /** The status without the store's fields. Accesses the disk unless that is stalled, so do not call it for every request. */
    PeerStatusResponse status();
}
