package io.cairn.server.port.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.cairn.api.machine.QueryRequest;
import io.cairn.api.machine.QueryResponse;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.api.machine.SubmitResponse;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;

/**
 * What Cairn's own paths do differently: commands and results without base64, and the header for the idempotency key of a command or an append.
 */
final class MachineBodies {
    /** As in the IETF's draft "The Idempotency-Key HTTP Header Field", whose quotes are optional here. */
    private static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    private MachineBodies() {}

    /** The request of a {@link Route#verbatim} route. */
    static Message request(Route route, String body) {
        ByteString bytes = ByteString.copyFromUtf8(body);
        return route.request() instanceof SubmitRequest
                ? SubmitRequest.newBuilder().setCommand(bytes).build()
                : QueryRequest.newBuilder().setQuery(bytes).build();
    }

    /**
     * Returns the request with the idempotency key of the headers, if they have one.
     *
     * @throws StatusRuntimeException if the request has another key in its body
     */
    static Message withKey(Message request, HttpHeaders headers) {
        String header = headers.get(IDEMPOTENCY_KEY);
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("idempotency_key");
        if (header == null || field == null) {
            return request;
        }
        String key = header.replaceFirst("^\"(.*)\"$", "$1");
        if (request.hasField(field) && !request.getField(field).equals(key)) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("cairn: the header " + IDEMPOTENCY_KEY + " and the body have different keys")
                    .asRuntimeException();
        }
        return request.toBuilder().setField(field, key).build();
    }

    /** Prints the response of a {@link Route#verbatim} route, which is never spooled. */
    static void print(Response response, Appendable out) throws IOException {
        Message message = ((Response.Parsed) response).message();
        ByteString result = message instanceof SubmitResponse submitted
                ? submitted.getResult()
                : ((QueryResponse) message).getResult();
        out.append(result.toStringUtf8());
    }
}
