package io.cairn.server.rpc;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Role;
import io.cairn.common.Bytes;

/**
 * Information about this peer that is cheap to read, for response headers and status. Safe for any thread; never
 * blocks.
 */
public interface PeerInfo {
    long memberId();

    long clusterId();

    long term();

    /** Returns the leader's id, or 0 if unknown. */
    long leaderId();

    Role role();

    /**
     * Returns whether this peer is a learner that is not a spare, and therefore serves only serializable reads. A spare
     * serves clients like a follower, so that a load balancer need not know which peers vote.
     */
    boolean isReadReplica();

    /** Returns whether the disk is stalled. If so, a call that must respond should not access the disk. */
    boolean isDiskStalled();

    /** Returns whether this peer is the only voter, and ignores its clock because it is implausibly far ahead. */
    boolean ignoresClockJump();

    /** Makes the cluster's time follow a clock that {@link #ignoresClockJump} reports. */
    void confirmClockJump();

    /**
     * Returns the status without the store's fields. This method accesses the disk unless the disk is stalled, so do
     * not call it for every request.
     */
    PeerStatusResponse status();

    /** See {@link io.cairn.consensus.Replica#sharedSecret}. */
    Bytes sharedSecret();
}
