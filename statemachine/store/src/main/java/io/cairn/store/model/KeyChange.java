package io.cairn.store.model;

/**
 * One change of a key, without its value.
 *
 * @param valueBytes 0 for a delete
 * @param lease the lease that a put attached the key to, or 0 for no lease
 */
public record KeyChange(long revision, boolean deleted, int valueBytes, long lease) {}
