package io.cairn.server.port.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.cairn.api.machine.QueryRequest;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.api.machine.SubmitResponse;
import io.grpc.Status;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Writer;
import java.nio.charset.StandardCharsets;

/**
 * Implements two extensions of Cairn's own HTTP paths: commands and results without base64 encoding, and the header
 * that carries the idempotency key of a command or an append.
 */
final class MachineBodies {
    /**
     * The header of the IETF draft "The Idempotency-Key HTTP Header Field". Cairn also accepts a value without quotes.
     */
    private static final String IDEMPOTENCY_KEY = "Idempotency-Key";

    private MachineBodies() {}

    /** Builds the request of a {@link Route.Format#VERBATIM} route from its body. */
    static Message request(Route route, String body) {
        ByteString bytes = ByteString.copyFromUtf8(body);
        return route.request() instanceof SubmitRequest
                ? SubmitRequest.newBuilder().setCommand(bytes).build()
                : QueryRequest.newBuilder().setQuery(bytes).build();
    }

    /**
     * Returns the request with the idempotency key of the headers, if they have one.
     *
     * @throws StatusRuntimeException if the request has another key in its body, or if it cannot have a key, so that a retry would repeat it despite the header
     */
    static Message withKey(Message request, HttpHeaders headers) {
        String header = headers.get(IDEMPOTENCY_KEY);
        if (header == null) {
            return request;
        }
        FieldDescriptor field = request.getDescriptorForType().findFieldByName("idempotency_key");
        if (field == null) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("cairn: only an append and a command support the header " + IDEMPOTENCY_KEY)
                    .asRuntimeException();
        }
        String key = header.replaceFirst("^\"(.*)\"$", "$1");
        if (request.hasField(field) && !request.getField(field).equals(key)) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("cairn: the header " + IDEMPOTENCY_KEY + " and the body have different keys")
                    .asRuntimeException();
        }
        return request.toBuilder().setField(field, key).build();
    }

    /**
     * Prints the response of a {@link Route.Format#VERBATIM} route. The result is streamed, because the result of a
     * command can be as large as the entry limit.
     */
    static void print(Response response, Writer out) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(response.encoded());
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            // The result has the same field number in a QueryResponse.
            if (WireFormat.getTagFieldNumber(tag) == SubmitResponse.RESULT_FIELD_NUMBER) {
                in.pushLimit(in.readRawVarint32());
                new InputStreamReader(untilLimit(in), StandardCharsets.UTF_8).transferTo(out);
                return;
            }
            in.skipField(tag);
        }
    }

    private static InputStream untilLimit(CodedInputStream in) {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                return in.isAtEnd() ? -1 : Byte.toUnsignedInt(in.readRawByte());
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                if (in.isAtEnd()) {
                    return -1;
                }
                byte[] chunk = in.readRawBytes(Math.min(length, in.getBytesUntilLimit()));
                System.arraycopy(chunk, 0, bytes, offset, chunk.length);
                return chunk.length;
            }
        };
    }
}
