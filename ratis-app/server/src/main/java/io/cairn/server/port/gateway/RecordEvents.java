package io.cairn.server.port.gateway;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.cairn.api.log.FollowRequest;
import io.cairn.api.log.FollowResponse;
import io.cairn.api.log.Heartbeat;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.StoredRecord;
import io.cairn.server.port.http.Exchange;
import io.grpc.Status;
import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Streams log records to a subscriber as server-sent events, as in section 9.2 of the HTML standard. The query has the
 * fields of a {@link ReadRequest}. Each record is an event. The event's ID is the record's sequence number, a dash, and
 * the response's {@code checked} field (see {@code log.proto}), for example {@code 42-57}.
 */
final class RecordEvents {
    static final String CONTENT_TYPE = "text/event-stream";

    private static final Pattern EVENT_ID = Pattern.compile("(\\d{1,18})(?:-(\\d{1,18}))?");

    private RecordEvents() {}

    /**
     * Builds the request from the query parameters. A client that reconnects sends the same query, so the ID of its
     * last event overrides the query's starting point.
     */
    static FollowRequest request(Exchange.Request http) {
        ReadRequest.Builder read = ReadRequest.newBuilder();
        http.parameters().forEach((name, values) -> set(read, name, values));
        String lastEvent = http.headers().get("Last-Event-ID");
        if (lastEvent != null) {
            Matcher id = EVENT_ID.matcher(lastEvent);
            if (!id.matches()) {
                throw invalid("Last-Event-ID is not the ID of an event");
            }
            read.setNotBeforeMs(Math.max(read.getSinceMs(), read.getNotBeforeMs()))
                    .setAfter(Long.parseLong(id.group(1)))
                    .setChecked(id.group(2) == null ? 0 : Long.parseLong(id.group(2)));
        }
        return FollowRequest.newBuilder().setCreate(read).build();
    }

    private static void set(ReadRequest.Builder read, String name, List<String> values) {
        FieldDescriptor field = ReadRequest.getDescriptor().findFieldByName(name);
        if (field == null
                || field.getNumber() == ReadRequest.LIMIT_FIELD_NUMBER
                || field.getNumber() == ReadRequest.RUNS_FIELD_NUMBER
                || field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            throw invalid(
                    "unsupported query parameter; use log or prefix, and optionally tag, and from, after, since_ms or last");
        }
        if (values.size() > 1) {
            throw invalid(name + " is given more than once");
        }
        String value = values.get(0);
        // The query's decoder has replaced the invalid bytes.
        if (value.contains("\uFFFD")) {
            throw invalid(name + " is not valid UTF-8");
        }
        if (field.getContainingOneof() != null && read.hasOneof(field.getContainingOneof())) {
            throw invalid(name + " conflicts with "
                    + read.getOneofFieldDescriptor(field.getContainingOneof()).getName());
        }
        try {
            read.setField(
                    field, field.getJavaType() == FieldDescriptor.JavaType.LONG ? (Object) Long.valueOf(value) : value);
        } catch (NumberFormatException e) {
            throw invalid(name + " must be a number");
        }
    }

    private static RuntimeException invalid(String reason) {
        return Status.INVALID_ARGUMENT.withDescription("cairn: " + reason).asRuntimeException();
    }

    /**
     * Prints a response as events. An ID without data dispatches no event, but advances the point at which the client
     * resumes.
     */
    static void print(Response response, Appendable out) throws IOException {
        FollowResponse page = FollowResponse.parseFrom(response.encoded());
        for (StoredRecord record : page.getRecordsList()) {
            out.append(id(record.getSequence(), page.getChecked())).append("data: ");
            ProtoJson.print(record, out);
            out.append("\n\n");
        }
        Heartbeat heartbeat = page.getHeartbeat();
        if (page.hasHeartbeat()) {
            out.append(heartbeat.getIdsCount() > 0 ? id(heartbeat.getSequence(), heartbeat.getSequence()) : ":\n")
                    .append('\n');
        } else if (page.getRecordsCount() == 0) {
            out.append(id(page.getAfter(), page.getChecked())).append('\n');
        }
    }

    private static String id(long after, long checked) {
        return "id: " + after + "-" + checked + "\n";
    }

    /**
     * Returns an error event.
     *
     * @param json the error as a single line
     */
    static String error(String json) {
        return "event: error\ndata: " + json + "\n\n";
    }
}
