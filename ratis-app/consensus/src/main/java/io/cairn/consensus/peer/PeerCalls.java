package io.cairn.consensus.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.PingRequest;
import io.cairn.protocol.Refusal;
import io.cairn.store.model.Configuration;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Sends requests to other peers. Futures complete on RPC threads, so callbacks must be quick. Thread-safe. */
public final class PeerCalls {
    /** Sends a serialized request to a peer port and returns the response. Never blocks; fails on timeout. */
    @FunctionalInterface
    public interface Transport {
        /** @param quick whether the callee can respond without blocking, e.g. on a lock or disk */
        CompletableFuture<byte[]> call(String address, byte[] request, Duration timeout, boolean quick);
    }

    private final Transport transport;
    private final long ownId;
    private final LongSupplier clusterId;
    private final LongFunction<@Nullable String> addresses;

    /**
     * @param clusterId the cluster id; 0 while this peer has none
     * @param addresses host:port of a peer by id; null when unknown
     */
    public PeerCalls(
            Transport transport, long ownId, LongSupplier clusterId, LongFunction<@Nullable String> addresses) {
        this.transport = transport;
        this.ownId = ownId;
        this.clusterId = clusterId;
        this.addresses = addresses;
    }

    /**
     * Returns a client that takes its addresses from the given configuration, which this peer's Raft log may not have
     * yet.
     */
    public PeerCalls among(Configuration members) {
        return new PeerCalls(
                transport, ownId, clusterId, id -> members.address(id).orElse(null));
    }

    /** Returns the cluster id; 0 while this peer has no cluster. */
    public long clusterId() {
        return clusterId.getAsLong();
    }

    /**
     * Calls a peer by id; only that identity may respond. Fails with {@link PeerRefusalException} if the call had no effect.
     * After any other failure, it may have taken effect.
     */
    public CompletableFuture<PeerResponse> call(long target, PeerRequest.Builder request, Duration timeout) {
        return call(target, request, timeout, false);
    }

    /** Like {@link #call}, for requests that the callee serves from memory. */
    public CompletableFuture<PeerResponse> quickCall(long target, PeerRequest.Builder request, Duration timeout) {
        return call(target, request, timeout, true);
    }

    private CompletableFuture<PeerResponse> call(
            long target, PeerRequest.Builder request, Duration timeout, boolean quick) {
        String address = addresses.apply(target);
        if (address == null) {
            return CompletableFuture.failedFuture(
                    new PeerRefusalException(Refusal.Reason.NOT_FOUND, "no address for " + Long.toHexString(target)));
        }
        return send(address, target, request, timeout, quick);
    }

    /** Like {@link #call}, for a peer whose address cannot yet, or can no longer, be looked up by id. */
    public CompletableFuture<PeerResponse> callAt(
            String address, long target, PeerRequest.Builder request, Duration timeout) {
        return send(address, target, request, timeout, false);
    }

    private CompletableFuture<PeerResponse> send(
            String address, long target, PeerRequest.Builder request, Duration timeout, boolean quick) {
        byte[] bytes = request.setTarget(target)
                .setSender(ownId)
                .setClusterId(clusterId.getAsLong())
                .build()
                .toByteArray();
        return transport.call(address, bytes, timeout, quick).thenApply(response -> checked(response, target));
    }

    /** Calls the peer at an address before its id is known. */
    public CompletableFuture<PeerResponse> introduce(String address, PeerRequest.Builder request, Duration timeout) {
        byte[] bytes = request.setSender(ownId).build().toByteArray();
        return transport.call(address, bytes, timeout, false).thenApply(response -> checked(response, 0));
    }

    private static PeerResponse checked(byte[] bytes, long target) {
        PeerResponse response;
        try {
            // Aliasing avoids a copy of each snapshot chunk.
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
            in.enableAliasing(true);
            response = PeerResponse.parseFrom(in);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
        if (response.hasRefusal() && response.getRefusal().getReason() == Refusal.Reason.UNSPECIFIED) {
            // The call failed remotely and may have had an effect.
            throw new CompletionException(new IOException(
                    "failed on the remote peer: " + response.getRefusal().getMessage()));
        }
        if (response.hasRefusal()) {
            throw new PeerRefusalException(
                    response.getRefusal().getReason(), response.getRefusal().getMessage());
        }
        if (target != 0 && response.getResponder() != target) {
            throw new PeerRefusalException(Refusal.Reason.WRONG_TARGET, "response from another identity");
        }
        return response;
    }

    /** The peer rejected the request; the call had no effect. */
    public static final class PeerRefusalException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final Refusal.Reason reason;

        public PeerRefusalException(Refusal.Reason reason, String message) {
            super(message, null, false, false);
            this.reason = reason;
        }

        public Refusal.Reason reason() {
            return reason;
        }
    }

    /**
     * Sends a ping with {@code bytes} of padding, to test whether and how fast the link carries larger frames. A padded
     * ping does not use the connection of {@link #quickCall}, because it would delay the reads on that connection.
     */
    public CompletableFuture<PeerResponse> ping(long peer, int bytes, Duration timeout) {
        PeerRequest.Builder request = PeerRequest.newBuilder()
                .setPing(PingRequest.newBuilder().setPadding(ByteString.copyFrom(new byte[bytes])));
        return bytes == 0 ? quickCall(peer, request, timeout) : call(peer, request, timeout);
    }
}
