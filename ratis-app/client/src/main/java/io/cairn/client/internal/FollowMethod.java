package io.cairn.client.internal;

import io.cairn.api.log.FollowRequest;
import io.cairn.api.log.FollowResponse;
import io.cairn.api.log.LogGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;

/**
 * The method {@code Follow}, with a parser that copies records straight from the network's buffers. gRPC's own parser
 * first copies the whole page into an array.
 */
final class FollowMethod implements MethodDescriptor.Marshaller<FollowResponse> {
    static final MethodDescriptor<FollowRequest, FollowResponse> DESCRIPTOR = LogGrpc.getFollowMethod().toBuilder(
                    LogGrpc.getFollowMethod().getRequestMarshaller(), new FollowMethod())
            .build();

    private FollowMethod() {}

    @Override
    public FollowResponse parse(InputStream message) {
        try {
            return FollowResponse.parseFrom(message);
        } catch (IOException e) {
            throw Status.INTERNAL
                    .withDescription("the peer has sent a malformed page")
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    @Override
    public InputStream stream(FollowResponse response) {
        return LogGrpc.getFollowMethod().streamResponse(response);
    }
}
