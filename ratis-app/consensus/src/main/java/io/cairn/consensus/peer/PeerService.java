package io.cairn.consensus.peer;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.common.WarningThrottle;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.transport.PeerHandler;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles requests from other peers. Requests for another identity or cluster are rejected before dispatch, because one
 * identity must never respond on behalf of another.
 */
public final class PeerService implements PeerHandler {
    private static final Logger LOG = LoggerFactory.getLogger(PeerService.class);
    private static final WarningThrottle THROTTLE = new WarningThrottle();

    /**
     * Handles one request type. Must not block. Rejects a request by failing with {@link PeerRefusalException}, which means that
     * it had no effect or is safe to retry.
     */
    @FunctionalInterface
    public interface Call {
        CompletableFuture<PeerResponse.Builder> handle(PeerRequest request);
    }

    private final long ownId;
    private final LongSupplier clusterId;
    private final Map<CallCase, Call> calls = new ConcurrentHashMap<>();
    private volatile LongPredicate rejected = sender -> false;

    /** @param clusterId the cluster id; 0 while this peer has none */
    public PeerService(long ownId, LongSupplier clusterId) {
        this.ownId = ownId;
        this.clusterId = clusterId;
    }

    /** Rejects calls from these peers, by Raft id. For tests. */
    public void refuse(LongPredicate senders) {
        rejected = senders;
    }

    public void serve(CallCase kind, Call call) {
        calls.put(kind, call);
    }

    @Override
    public CompletableFuture<byte[]> handle(byte[] bytes) {
        CompletableFuture<PeerResponse.Builder> response;
        try {
            PeerRequest request = parse(bytes);
            if (rejected.test(request.getSender())) {
                return CompletableFuture.failedFuture(new IOException("cut off by a test"));
            }
            response = dispatch(request);
        } catch (IOException e) {
            response =
                    CompletableFuture.failedFuture(new PeerRefusalException(Refusal.Reason.INVALID, "not a peer call"));
        } catch (RuntimeException e) {
            response = CompletableFuture.failedFuture(e);
        }
        return response.exceptionally(PeerService::refusal)
                .thenApply(b -> b.setResponder(ownId).build().toByteArray());
    }

    /** Parses a request without copying a forwarded batch. */
    private static PeerRequest parse(byte[] bytes) throws IOException {
        CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
        in.enableAliasing(true);
        return PeerRequest.parseFrom(in);
    }

    private CompletableFuture<PeerResponse.Builder> dispatch(PeerRequest request) {
        boolean introduction = request.getCallCase() == CallCase.HELLO;
        boolean wrongTarget = request.getTarget() != ownId && !(introduction && request.getTarget() == 0);
        boolean wrongCluster = !introduction && request.getClusterId() != clusterId.getAsLong();
        if (wrongTarget || wrongCluster) {
            throw new PeerRefusalException(Refusal.Reason.WRONG_TARGET, "meant for another identity or cluster");
        }
        Call call = calls.get(request.getCallCase());
        if (call == null) {
            throw new PeerRefusalException(Refusal.Reason.NOT_READY, "not serving " + request.getCallCase() + " yet");
        }
        return call.handle(request);
    }

    private static PeerResponse.Builder refusal(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        Refusal.Builder refusal = Refusal.newBuilder().setMessage(String.valueOf(cause.getMessage()));
        if (cause instanceof PeerRefusalException known) {
            refusal.setReason(known.reason());
        } else {
            THROTTLE.log(LOG::warn, "peer call failed: " + cause);
            LOG.debug("peer call failed", cause);
            refusal.setReason(Refusal.Reason.UNSPECIFIED);
        }
        return PeerResponse.newBuilder().setRefusal(refusal);
    }
}
