package io.cairn.consensus;

import io.cairn.consensus.raft.ReplicationState;

/**
 * The leader's view of another member, which may be a voter or a learner.
 *
 * @param name the member's name, or its id in hexadecimal if it has not published one
 */
public record FollowerStatus(long id, String name, ReplicationState state) {}
