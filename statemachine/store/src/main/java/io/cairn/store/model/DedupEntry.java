package io.cairn.store.model;

/**
 * Identifies the last executed batch from one peer, so that the store can skip duplicates. The store creates and
 * removes these records only when it applies a membership change.
 *
 * @param origin the Raft ID of the peer
 * @param incarnation the peer's newest incarnation, which counts its startups, or 0 before its first batch
 * @param nonce the random ID of that incarnation's process, which reveals a second process on a cloned directory
 * @param sequence last executed sequence number of that incarnation
 */
public record DedupEntry(long origin, long incarnation, long nonce, long sequence) {}
