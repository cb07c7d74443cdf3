package io.cairn.server.traffic;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.TopRequest;
import io.cairn.api.admin.TopResponse;
import io.cairn.api.admin.TopRow;
import io.cairn.server.traffic.Recordings.Recording;
import java.util.HashMap;
import java.util.Map;

/** Aggregates requests by key, prefix, user, client or method. */
final class TopTable implements Recording<TopResponse> {
    /**
     * The name of the row that aggregates all new names once the table is full. Frequent names almost always appear
     * before then, so this row mostly counts rare names.
     */
    private static final ByteString OTHERS = ByteString.copyFromUtf8("(others)");

    private final TopRequest options;
    private final Map<ByteString, TopRow.Builder> rows = new HashMap<>();

    TopTable(TopRequest options) {
        this.options = options;
    }

    @Override
    public void add(Sample sample) {
        ByteString name = name(sample);
        boolean fits = rows.size() < TrafficLimits.ROWS_MAX || rows.containsKey(name);
        TopRow.Builder row = rows.computeIfAbsent(
                fits ? name : OTHERS, key -> TopRow.newBuilder().setName(key));
        row.setRequests(row.getRequests() + (sample.isRequest() ? 1 : 0))
                .setErrors(row.getErrors() + (sample.failed() ? 1 : 0))
                .setReceivedBytes(row.getReceivedBytes() + sample.receivedBytes())
                .setSentBytes(row.getSentBytes() + sample.sentBytes())
                .setTimed(row.getTimed() + (sample.nanos() > 0 ? 1 : 0))
                .setTotalNanos(row.getTotalNanos() + sample.nanos())
                .setMaxNanos(Math.max(row.getMaxNanos(), sample.nanos()));
    }

    private ByteString name(Sample sample) {
        return switch (options.getGroup()) {
            case PREFIX, UNRECOGNIZED -> prefix(TrafficLimits.shortened(sample.firstKey()));
            case KEY -> TrafficLimits.shortened(sample.firstKey());
            case USER -> ByteString.copyFromUtf8(sample.sender().user());
            case CLIENT -> ByteString.copyFromUtf8(sample.sender().client());
            case METHOD -> ByteString.copyFromUtf8(sample.method());
        };
    }

    /**
     * Returns the key's prefix up to the requested depth. A leading slash does not end a segment, and a key with no
     * other slash is its own prefix. For example, the prefix of {@code /registry/pods/a} is {@code /registry/} at depth
     * 1, and {@code /registry/pods/} at depth 2.
     */
    private ByteString prefix(ByteString key) {
        int end = key.size();
        int segments = 0;
        for (int i = 1; i < key.size() && segments < options.getDepth(); i++) {
            if (key.byteAt(i) == '/') {
                segments++;
                end = i + 1;
            }
        }
        return key.substring(0, end);
    }

    @Override
    public TopResponse result(long nanos) {
        TopResponse.Builder table = TopResponse.newBuilder().setNanos(nanos);
        rows.values().forEach(table::addRows);
        return table.build();
    }
}
