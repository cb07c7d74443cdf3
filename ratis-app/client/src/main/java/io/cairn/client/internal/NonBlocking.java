package io.cairn.client.internal;

/**
 * Marks an internal listener of the client. It runs on the network thread, so that the application's callbacks cannot
 * delay it.
 */
public interface NonBlocking {}
