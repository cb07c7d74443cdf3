package io.cairn.server.port.gateway;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;

/**
 * One path and the method behind it.
 *
 * @param endsWithBody whether the call is half-closed after the body. A watch is not: its client sends one body, and
 *     then only listens
 * @param waits whether the call may wait indefinitely for a response
 */
record Route(MethodDescriptor<Message, Message> method, boolean endsWithBody, boolean waits, Format format) {
    enum Format {
        /** A POST request whose body and response are messages in JSON. */
        MESSAGES,
        /** A POST request whose body is the raw command or query, and whose response is the raw result. */
        VERBATIM,
        /** A GET request whose response is a stream of {@link RecordEvents}. */
        EVENTS
    }

    /**
     * Returns the default route for a method. The cast is safe, because all requests and responses are protobuf
     * messages.
     */
    @SuppressWarnings("unchecked")
    static Route to(MethodDescriptor<?, ?> method) {
        return new Route(
                (MethodDescriptor<Message, Message>) method,
                true,
                !method.getType().serverSendsOneMessage(),
                Format.MESSAGES);
    }

    Route keptOpen() {
        return new Route(method, false, waits, format);
    }

    Route waiting() {
        return new Route(method, endsWithBody, true, format);
    }

    Route as(Format other) {
        return new Route(method, endsWithBody, waits, other);
    }

    String httpMethod() {
        return format == Format.EVENTS ? "GET" : "POST";
    }

    /** Returns whether the client may send many messages. */
    boolean streamsRequests() {
        return !method.getType().clientSendsOneMessage();
    }

    /** Returns whether the response is a stream of lines, each with one message. */
    boolean streamsResponses() {
        return !method.getType().serverSendsOneMessage();
    }

    /** Returns a variant of the method that leaves spooled responses in their spools instead of parsing them. */
    MethodDescriptor<Message, Response> spoolingMethod() {
        Response.Marshaller responses =
                new Response.Marshaller((PrototypeMarshaller<Message>) method.getResponseMarshaller());
        return method.toBuilder(method.getRequestMarshaller(), responses).build();
    }

    /** Returns an empty request. */
    Message request() {
        return ((PrototypeMarshaller<Message>) method.getRequestMarshaller()).getMessagePrototype();
    }
}
