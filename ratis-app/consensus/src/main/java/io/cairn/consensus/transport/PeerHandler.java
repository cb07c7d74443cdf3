package io.cairn.consensus.transport;

import java.util.concurrent.CompletableFuture;

/**
 * Handles Cairn's own serialized requests from other peers. An implementation must be thread-safe, and must not block
 * on a {@link RpcMethod#QUICK_CALL}.
 */
@FunctionalInterface
public interface PeerHandler {
    CompletableFuture<byte[]> handle(byte[] request);
}
