package io.cairn.client;

/**
 * A response header: the responding member and its store revision.
 *
 * @param clusterId the cluster's ID, unsigned
 * @param memberId the responding member's ID, unsigned
 * @param revision the write's revision after a write, otherwise the current revision; 0 for calls unrelated to the
 *     store
 * @param term Raft term of the responding member
 */
public record Header(long clusterId, long memberId, long revision, long term) {}
