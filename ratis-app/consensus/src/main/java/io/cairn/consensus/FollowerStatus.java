package io.cairn.consensus;

import io.cairn.consensus.raft.ReplicationState;

/**
 * What the leader knows of another member, voter or learner.
 *
 * @param name the member's name, or its id in hexadecimal if it has not published one
 */
public record FollowerStatus(long id, String name, ReplicationState state) {}
