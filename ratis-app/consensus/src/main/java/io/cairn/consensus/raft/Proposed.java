package io.cairn.consensus.raft;

import io.cairn.store.command.Batch;

/**
 * A copy of a batch on its way to the leader's log.
 *
 * @param term the term whose leader may append it
 * @param after the sequence number of the origin's batch that must be in that leader's log first; 0 if there is none
 * @param bytes the encoded batch
 */
public record Proposed(long term, long after, Batch batch, byte[] bytes) {}
