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
        /** A POST of messages as JSON, and the same in response. */
        MESSAGES,
        /** A POST of the state machine's command or query itself, and its result in response. */
        VERBATIM,
        /** A GET, and {@link RecordEvents} in response. */
        EVENTS
    }

    /** Every method of a service has protobuf messages on both sides, which its descriptor does not show. */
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

    /** Whether the client may send many messages. */
    boolean streamsRequests() {
        return !method.getType().clientSendsOneMessage();
    }

    /** Whether the response is a stream of lines, each with one message. */
    boolean streamsResponses() {
        return !method.getType().serverSendsOneMessage();
    }

    /** The method with responses that stay in their spools. */
    MethodDescriptor<Message, Response> spoolingMethod() {
        Response.Marshaller responses =
                new Response.Marshaller((PrototypeMarshaller<Message>) method.getResponseMarshaller());
        return method.toBuilder(method.getRequestMarshaller(), responses).build();
    }

    /** An empty request. */
    Message request() {
        return ((PrototypeMarshaller<Message>) method.getRequestMarshaller()).getMessagePrototype();
    }
}
