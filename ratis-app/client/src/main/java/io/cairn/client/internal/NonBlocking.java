package io.cairn.client.internal;

/** Marks a listener of the client itself. It runs on the network thread, so that the application's callbacks cannot delay it. */
public interface NonBlocking {}
