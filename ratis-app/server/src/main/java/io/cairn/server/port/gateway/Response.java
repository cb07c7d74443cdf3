package io.cairn.server.port.gateway;

import com.google.protobuf.Message;
import io.cairn.server.budget.Spool;
import io.cairn.server.rpc.SpooledStream;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import java.io.IOException;
import java.io.InputStream;

/** One message from a service, which its owner prints once and closes. */
sealed interface Response extends AutoCloseable {
    long bytes();

    /** Returns the encoded message, for printing it in another format. Closing the response closes the stream. */
    InputStream encoded();

    void print(Appendable out) throws IOException;

    @Override
    default void close() {}

    record Parsed(Message message) implements Response {
        @Override
        public long bytes() {
            return message.getSerializedSize();
        }

        @Override
        public InputStream encoded() {
            return message.toByteString().newInput();
        }

        @Override
        public void print(Appendable out) throws IOException {
            ProtoJson.print(message, out);
        }
    }

    record Spooled(Spool.Reader encoded, Message prototype) implements Response {
        @Override
        public long bytes() {
            return encoded.remaining();
        }

        @Override
        public void print(Appendable out) throws IOException {
            JsonTranscoder.print(encoded, prototype, out);
        }

        @Override
        public void close() {
            encoded.close();
        }
    }

    /** Leaves a spooled message in its spool. */
    record Marshaller(PrototypeMarshaller<Message> messages) implements MethodDescriptor.Marshaller<Response> {
        @Override
        public Response parse(InputStream stream) {
            return stream instanceof SpooledStream spooled
                    ? new Spooled(spooled.detach(), messages.getMessagePrototype())
                    : new Parsed(messages.parse(stream));
        }

        @Override
        public InputStream stream(Response response) {
            throw new UnsupportedOperationException("a client sends no responses");
        }
    }
}
