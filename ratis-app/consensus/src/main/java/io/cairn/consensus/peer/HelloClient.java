package io.cairn.consensus.peer;

import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.protocol.HelloRequest;
import io.cairn.protocol.HelloResponse;
import io.cairn.protocol.InitialMember;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queries the identity and the cluster of the peer at an address. Blocks.
 *
 * @param token the cluster token, which the other peer compares with its own
 */
public record HelloClient(PeerCalls calls, InitialMember self, String token) {
    private static final Logger LOG = LoggerFactory.getLogger(HelloClient.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    /**
     * Queries the peer at an address. Returns null if the peer does not respond.
     *
     * @throws PeerRefusalException if the peer has another cluster token
     */
    public @Nullable HelloResponse call(String address) throws InterruptedException {
        try {
            return send(address, HelloRequest.newBuilder()).get(2 * TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            if (e.getCause() instanceof PeerRefusalException rejection
                    && rejection.reason() == Refusal.Reason.INVALID) {
                throw rejection;
            }
            LOG.debug("no response from {}", address, e);
            return null;
        }
    }

    /** Like {@link #call}, but treats a peer with another cluster token as absent, and an interrupt as an I/O failure. */
    public @Nullable HelloResponse tryCall(String address) throws IOException {
        try {
            return call(address);
        } catch (PeerRefusalException e) {
            LOG.debug("rejected by {}", address, e);
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /**
     * Calls another member of this peer's cluster. The request names the member and the cluster that this peer expects
     * at the address. Does not block.
     */
    public CompletableFuture<HelloResponse> callMember(String address, String name) {
        return send(
                address,
                HelloRequest.newBuilder().setClusterId(calls.clusterId()).setCalleeName(name));
    }

    private CompletableFuture<HelloResponse> send(String address, HelloRequest.Builder hello) {
        return calls.introduce(
                        address,
                        PeerRequest.newBuilder().setHello(hello.setMe(self).setToken(token)),
                        TIMEOUT)
                .thenApply(PeerResponse::getHello);
    }
}
