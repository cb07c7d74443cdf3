package io.cairn.consensus.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Hands peer calls to the test, which decides when to respond. */
public final class ScriptedTransport implements PeerCalls.Transport {
    /** An in-flight call. */
    public record Sent(String address, PeerRequest request, Duration timeout, CompletableFuture<byte[]> answer) {
        /** Responds as the target peer. */
        public void answer(PeerResponse.Builder response) {
            answerAs(request.getTarget(), response);
        }

        public void answerAs(long responder, PeerResponse.Builder response) {
            answer.complete(response.setResponder(responder).build().toByteArray());
        }

        public void fail() {
            answer.completeExceptionally(new java.io.IOException("connection lost"));
        }
    }

    public final BlockingQueue<Sent> sent = new LinkedBlockingQueue<>();

    @Override
    public CompletableFuture<byte[]> call(String address, byte[] request, Duration timeout, boolean quick) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        try {
            sent.add(new Sent(address, PeerRequest.parseFrom(request), timeout, answer));
        } catch (InvalidProtocolBufferException e) {
            answer.completeExceptionally(e);
        }
        return answer;
    }

    /** The next call, which must come soon. */
    public Sent next() throws InterruptedException {
        Sent next = sent.poll(60, TimeUnit.SECONDS);
        if (next == null) {
            throw new AssertionError("no call");
        }
        return next;
    }

    /** Calls from peer 1, where peer n has the address "n". */
    public PeerCalls calls() {
        return new PeerCalls(this, 1, () -> 0, Long::toString);
    }
}
