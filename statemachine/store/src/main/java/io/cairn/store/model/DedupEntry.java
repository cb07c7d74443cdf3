package io.cairn.store.model;

/**
 * Deduplication state for one peer's batches. Created and removed only by applied configuration entries.
 *
 * @param incarnation the peer's newest incarnation, which counts its startups, or 0 before its first batch
 * @param nonce process nonce of that incarnation
 * @param sequence last executed sequence number of that incarnation
 */
public record DedupEntry(long origin, long incarnation, long nonce, long sequence) {}
