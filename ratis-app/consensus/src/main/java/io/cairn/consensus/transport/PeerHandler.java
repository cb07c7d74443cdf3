package io.cairn.consensus.transport;

import java.util.concurrent.CompletableFuture;

/** Handles Cairn's own serialized requests from other peers. Thread-safe; must not block on a quick call. */
@FunctionalInterface
public interface PeerHandler {
    CompletableFuture<byte[]> handle(byte[] request);
}
