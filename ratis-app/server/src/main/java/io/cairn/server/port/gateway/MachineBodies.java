package io.cairn.server.port.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.api.machine.QueryRequest;
import io.cairn.api.machine.QueryResponse;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.api.machine.SubmitResponse;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;

/**
 * What the state machine's paths do differently: commands and results without base64, and the header for idempotency
 * keys.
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

    /** Returns a command with the idempotency key of the headers, and any other request as it is. */
    static Message withKey(Message request, HttpHeaders headers) {
        String key = headers.get(IDEMPOTENCY_KEY);
        return key != null && request instanceof SubmitRequest submit
                ? submit.toBuilder()
                        .setIdempotencyKey(key.replaceFirst("^\"(.*)\"$", "$1"))
                        .build()
                : request;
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
