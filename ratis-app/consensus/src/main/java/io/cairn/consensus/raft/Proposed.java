package io.cairn.consensus.raft;

import io.cairn.store.command.Batch;

/**
 * A copy of a batch on its way to the leader's Raft log.
 *
 * @param term the term whose leader may append the batch
 * @param after the sequence number of the same peer's preceding batch, which the leader must append first; 0 if there
 *     is none
 * @param bytes the encoded batch
 */
public record Proposed(long term, long after, Batch batch, byte[] bytes) {}
