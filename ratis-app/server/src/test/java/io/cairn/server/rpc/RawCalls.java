package io.cairn.server.rpc;

import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.log.LogGrpc;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Calls any method with any bytes. */
final class RawCalls {
    static final byte[] EMPTY = {};

    private static final long WITHIN_SECONDS = 60;

    private static final byte[] WATCH = WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.getDefaultInstance())
            .build()
            .toByteArray();

    private RawCalls() {}

    /**
     * Sends one request and returns the call's final status as "CODE text". Watch and Follow streams stay open after
     * the client half-closes, so their first response counts as OK. On a Watch stream, an extra watch is created to
     * ensure that there is a response.
     */
    static String end(Channel channel, MethodDescriptor<?, ?> method, Metadata headers, byte[] request) {
        MethodDescriptor<byte[], byte[]> raw = MethodDescriptor.newBuilder(new Raw(), new Raw())
                .setFullMethodName(method.getFullMethodName())
                .setType(method.getType())
                .build();
        ClientCall<byte[], byte[]> call =
                channel.newCall(raw, CallOptions.DEFAULT.withDeadlineAfter(WITHIN_SECONDS, TimeUnit.SECONDS));
        CompletableFuture<Status> end = new CompletableFuture<>();
        boolean watch =
                method.getFullMethodName().equals(WatchGrpc.getWatchMethod().getFullMethodName());
        boolean follow =
                method.getFullMethodName().equals(LogGrpc.getFollowMethod().getFullMethodName());
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] response) {
                        if (watch || follow) {
                            end.complete(Status.OK);
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        end.complete(status);
                    }
                },
                headers);
        call.request(Integer.MAX_VALUE);
        call.sendMessage(request);
        if (watch) {
            call.sendMessage(WATCH);
        }
        call.halfClose();
        Status status = end.join();
        call.cancel("it has ended", null);
        return status.getCode() + (status.getDescription() == null ? "" : " " + status.getDescription());
    }

    private static final class Raw implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
