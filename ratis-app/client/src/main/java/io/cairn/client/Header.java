package io.cairn.client;

/**
 * The header of a response, which identifies the responding member and the revision of its store.
 *
 * @param clusterId the cluster's ID, unsigned
 * @param memberId the responding member's ID, unsigned
 * @param revision the write's revision after a write, otherwise the current revision. It is 0 for calls unrelated to
 *     the store.
 * @param term the Raft term of the responding member
 */
public record Header(long clusterId, long memberId, long revision, long term) {}
