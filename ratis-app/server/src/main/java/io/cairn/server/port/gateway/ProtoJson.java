package io.cairn.server.port.gateway;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.log.ErrorDetails;
import io.grpc.Status;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts messages to and from the JSON of etcd's gateway. Field names are those of the .proto files, 64-bit numbers
 * are strings, bytes are in base64, and fields with a zero value are omitted. Stateless and thread-safe.
 */
final class ProtoJson {
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
    private static final JsonFormat.Parser STRICT = JsonFormat.parser();
    private static final JsonFormat.Parser LENIENT = JsonFormat.parser().ignoringUnknownFields();

    /** Prefix of the parser's error message for an unknown field. */
    private static final String UNKNOWN_FIELD = "Cannot find field";

    private static final int ERROR_LENGTH_MAX = 200;

    /**
     * The maximum number of messages in a body. Even a short message takes a few hundred bytes of heap, and a typical
     * watch sends only a few.
     */
    private static final int MESSAGES_MAX = 1024;

    private ProtoJson() {}

    static void print(Message message, Appendable out) throws IOException {
        PRINTER.appendTo(message, out);
    }

    /**
     * Parses a body: one message, or all consecutive messages for a client-streaming method.
     *
     * @throws io.grpc.StatusRuntimeException INVALID_ARGUMENT when it is malformed
     */
    static List<Message> requests(Route route, String body) {
        JsonValues values = new JsonValues(body);
        List<Message> requests = new ArrayList<>();
        for (String json = values.next(); json != null; json = values.next()) {
            if (!route.streamsRequests() && !requests.isEmpty()) {
                throw malformed("the body has more than one object; send each in a request of its own");
            }
            try {
                requests.add(parse(json, route.request()));
            } catch (InvalidProtocolBufferException | JsonParseException e) {
                throw malformed(JsonMistakes.describe(json, route.request().getDescriptorForType(), e));
            }
            if (requests.size() > MESSAGES_MAX) {
                throw malformed("more than " + MESSAGES_MAX + " messages");
            }
        }
        // etcd treats an empty body as an empty message.
        return requests.isEmpty() && !route.streamsRequests() ? List.of(route.request()) : requests;
    }

    static RuntimeException malformed(String why) {
        String text = why.length() <= ERROR_LENGTH_MAX ? why : why.substring(0, ERROR_LENGTH_MAX);
        return Status.INVALID_ARGUMENT
                .withDescription("cairn: malformed JSON: " + text)
                .asRuntimeException();
    }

    /**
     * Parses one message. Like etcd, it skips unknown fields. The strict parser runs first, because the lenient parser
     * would also skip unknown names of enum constants. A request with any of Cairn's own messages is parsed strictly: it
     * needs no such compatibility, and a misspelled condition must not be dropped.
     */
    private static Message parse(String json, Message prototype) throws InvalidProtocolBufferException {
        Message.Builder strict = prototype.newBuilderForType();
        try {
            STRICT.merge(json, strict);
            return strict.build();
        } catch (InvalidProtocolBufferException e) {
            if (isOwn(prototype) || e.getMessage() == null || !e.getMessage().startsWith(UNKNOWN_FIELD)) {
                throw e;
            }
            Message.Builder lenient = prototype.newBuilderForType();
            LENIENT.merge(json, lenient);
            Message parsed = lenient.build();
            if (isOwn(parsed)) {
                throw e;
            }
            rejectMiscasedFields(JsonParser.parseString(json), prototype.getDescriptorForType());
            return parsed;
        }
    }

    /** Rejects a field such as "Compare", which etcd would drop although its meaning is clear. The parser has limited the depth. */
    private static void rejectMiscasedFields(JsonElement json, Descriptor type) {
        if (json instanceof JsonArray list) {
            list.forEach(element -> rejectMiscasedFields(element, type));
        } else if (json instanceof JsonObject object) {
            if (type.equals(RequestOp.getDescriptor())) {
                object.keySet().forEach(ProtoJson::requireOperation);
            }
            object.asMap()
                    .forEach((name, value) -> type.getFields().stream()
                            .filter(field -> name.equalsIgnoreCase(field.getName())
                                    || name.equalsIgnoreCase(field.getJsonName()))
                            .forEach(field -> checkField(name, value, field)));
        }
    }

    /** etcd skips an unknown operation, and then reports "key not found". */
    private static void requireOperation(String name) {
        if (JsonMistakes.field(RequestOp.getDescriptor(), name).isEmpty()) {
            throw malformed("a transaction has no operation " + name);
        }
    }

    private static void checkField(String name, JsonElement value, FieldDescriptor field) {
        if (!name.equals(field.getName()) && !name.equals(field.getJsonName())) {
            throw malformed("there is no field " + name + "; write " + field.getName());
        }
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            rejectMiscasedFields(value, field.getMessageType());
        }
    }

    /** Returns whether a value is or contains one of Cairn's own messages. The parser has limited the depth. */
    static boolean isOwn(Object value) {
        if (value instanceof Message message) {
            return message.getDescriptorForType().getFullName().startsWith("cairn.")
                    || message.getAllFields().values().stream().anyMatch(ProtoJson::isOwn);
        }
        return value instanceof List<?> list && list.stream().anyMatch(ProtoJson::isOwn);
    }

    /** Returns the error body in etcd's format. */
    static String error(Status status) {
        return error(status, ErrorDetails.getDefaultInstance());
    }

    /** Prints an error with its reason and its position, if it has them. The position is a string, like every int64. */
    static String error(Status status, ErrorDetails details) {
        JsonObject error = new JsonObject();
        error.addProperty("code", status.getCode().value());
        String text = status.getDescription();
        error.addProperty("message", text == null ? status.getCode().name() : text);
        if (!details.getReason().isEmpty()) {
            error.addProperty("reason", details.getReason());
        }
        if (details.hasPosition()) {
            error.addProperty("position", Long.toString(details.getPosition()));
        }
        return error.toString();
    }

    /** Maps a gRPC code to an HTTP status, as gateways do since etcd 3.6. */
    static int httpStatus(Status.Code code) {
        return switch (code) {
            case OK -> 200;
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, ABORTED -> 409;
            case RESOURCE_EXHAUSTED -> 429;
            case CANCELLED -> 499;
            case UNKNOWN, INTERNAL, DATA_LOSS -> 500;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
        };
    }
}
