package io.cairn.store.model;

import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The headers and tags of one record, in their stored form.
 *
 * <pre>
 * labels = (empty)                                            the record has none
 *        | weight:varint count (name value)* count tag*       both sorted
 *        | weight:varint                                      the record was redacted
 *        | weight:varint 127 count tag*                       the record was redacted, and has kept these tags
 * </pre>
 *
 * <p>The weight is what the record counts toward quota and retention beyond the length of its value. A redacted record
 * keeps its former size, because the offsets of all later records include it.
 *
 * @param encoded the bytes, whose position never changes
 */
public record Labels(ByteBuffer encoded) {
    public static final Labels NONE = new Labels(ByteBuffer.allocate(0));

    /** The approximate size of a tag's row in the index. */
    private static final int TAG_ROW_BYTES = 48;

    /** Stands in place of the number of headers, which is always lower. */
    private static final int KEPT_TAGS = 127;

    /** Encodes the headers and tags of a record. */
    static Labels of(NewRecord record) {
        if (record.headers().isEmpty() && record.tags().isEmpty()) {
            return NONE;
        }
        ByteWriter out = new ByteWriter().writeVarint(record.headers().size());
        record.headers().forEach((name, value) -> out.writeText(name).writeText(value));
        out.writeVarint(record.tags().size());
        record.tags().forEach(out::writeText);
        byte[] texts = out.toArray();
        return of(texts.length + (long) TAG_ROW_BYTES * record.tags().size(), texts);
    }

    static Labels redacted(long formerBytes, List<String> keptTags) {
        return of(
                formerBytes,
                keptTags.isEmpty()
                        ? new byte[0]
                        : new ByteWriter()
                                .writeByte(KEPT_TAGS)
                                .writeTexts(keptTags)
                                .toArray());
    }

    private static Labels of(long weight, byte[] texts) {
        ByteWriter out = new ByteWriter(texts.length + Integer.BYTES).writeVarint(weight);
        return new Labels(ByteBuffer.wrap(out.writeRaw(ByteBuffer.wrap(texts)).toArray()));
    }

    public boolean isEmpty() {
        return !encoded.hasRemaining();
    }

    int weight() {
        return isEmpty() ? 0 : (int) new ByteReader(encoded.duplicate()).readVarint();
    }

    public boolean isRedacted() {
        if (isEmpty()) {
            return false;
        }
        ByteReader in = atHeaders();
        return in.remaining() == 0 || in.readByte() == KEPT_TAGS;
    }

    /** Returns the headers in the order of their names. */
    public Map<String, String> headers() {
        Map<String, String> headers = new LinkedHashMap<>();
        ByteReader in = atHeaders();
        for (int left = count(in); left > 0; left--) {
            headers.put(in.readText(), in.readText());
        }
        return headers;
    }

    public List<String> tags() {
        ByteReader in = atHeaders();
        for (int left = 2 * count(in); left > 0; left--) {
            in.skip(in.readCount());
        }
        return in.remaining() == 0 ? List.of() : in.readTexts();
    }

    private ByteReader atHeaders() {
        ByteReader in = new ByteReader(encoded.duplicate());
        if (!isEmpty()) {
            in.readVarint();
        }
        return in;
    }

    private static int count(ByteReader in) {
        int count = in.remaining() == 0 ? 0 : in.readByte();
        return count == KEPT_TAGS ? 0 : count;
    }

    Labels withoutTrace() {
        Map<String, String> headers = headers();
        return headers.keySet().removeIf(NewRecord::isTrace)
                ? of(new NewRecord(Bytes.EMPTY, headers, Set.copyOf(tags())))
                : this;
    }
}
