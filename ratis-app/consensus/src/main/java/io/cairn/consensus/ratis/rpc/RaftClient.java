package io.cairn.consensus.ratis.rpc;

import io.cairn.consensus.transport.Payload;
import io.cairn.consensus.transport.PeerTransport;
import io.cairn.consensus.transport.RpcMethod;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.util.IOUtils;

/**
 * Sends Raft messages to peers by id. Thread-safe.
 *
 * @param addresses the current host:port of each peer
 */
record RaftClient(PeerTransport transport, Map<RaftPeerId, String> addresses, PeerTraffic traffic) {
    /** The timeout for requests without entries, which is Ratis' default. */
    static final Duration REPLY_TIMEOUT = Duration.ofSeconds(3);

    <R> CompletableFuture<R> send(
            RaftPeerId to, RpcMethod method, MessageLite request, Parser<R> reply, Duration timeout) {
        String address = addresses.get(to);
        if (address == null) {
            return CompletableFuture.failedFuture(new IOException("no address for " + to));
        }
        return transport.send(address, method, payload(request), timeout).thenApply(bytes -> {
            try {
                return reply.parseFrom(traffic.received(bytes));
            } catch (InvalidProtocolBufferException e) {
                throw new CompletionException(e);
            }
        });
    }

    /** Completes when the peer's port has responded. */
    CompletableFuture<Void> ping(RaftPeerId to, Duration timeout) {
        String address = addresses.get(to);
        if (address == null) {
            return CompletableFuture.failedFuture(new IOException("no address for " + to));
        }
        return transport
                .send(address, RpcMethod.PING, Payload.of(new byte[0]), timeout)
                .thenAccept(response -> {});
    }

    /** See {@link PeerTransport#sendOneWay}. */
    void sendOneWay(RaftPeerId to, RpcMethod method, MessageLite request) {
        String address = addresses.get(to);
        if (address != null) {
            transport.sendOneWay(address, method, payload(request));
        }
    }

    /** Sends a request to the peer that its header names, and blocks for up to {@link #REPLY_TIMEOUT}. */
    <R> R call(RaftRpcRequestProto header, RpcMethod method, MessageLite request, Parser<R> reply) throws IOException {
        return IOUtils.getFromFuture(
                send(RaftPeerId.valueOf(header.getReplyId()), method, request, reply, REPLY_TIMEOUT), method::name);
    }

    private Payload payload(MessageLite request) {
        traffic.sent(request.getSerializedSize());
        return new Payload(request.getSerializedSize(), request::writeTo);
    }
}
