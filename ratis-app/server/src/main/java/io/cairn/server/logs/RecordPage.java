package io.cairn.server.logs;

import com.google.protobuf.CodedOutputStream;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.StoredRecord;
import io.cairn.server.rpc.ResponseWriter;
import io.cairn.store.logs.LogView;
import io.cairn.store.logs.RunVisitor;
import io.cairn.store.model.Labels;
import io.cairn.store.model.Records;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.LongConsumer;

/** Writes the records of one response until the page is full. Not thread-safe. */
final class RecordPage implements RunVisitor {
    /**
     * The size limit of a page. A page within this limit and {@link #RECORDS_MAX} counts as a small read. A record that
     * exceeds this limit gets a page of its own.
     */
    static final int BYTES_MAX = 256 << 10;

    static final int RECORDS_MAX = 4096;

    /** The size limit that a subscriber may ask for instead. */
    private static final int LARGE_BYTES_MAX = 1 << 20;

    /** A client must copy the values of a run once more, which outweighs the gain for larger records. */
    private static final int RUN_VALUE_BYTES_MAX = 2 << 10;

    /** The size of a chunk. This much of a page may stay unused, so that no chunk is read for two pages. */
    private static final int UNUSED_BYTES_MAX = 32 << 10;

    private static final ByteBuffer NO_VALUES = ByteBuffer.allocate(0);
    private static final byte[] NO_NAME = {};

    private final boolean namesLogs;
    private final boolean hasRuns;
    private final long limit;
    private final int bytesMax;
    private final LongConsumer counter;
    private final ResponseWriter out;
    private long notBeforeMillis;
    private int skipped;
    private int records;
    private long bytes;

    /**
     * Creates an empty page.
     *
     * @param limit the maximum number of records, or 0 for as many as fit
     * @param pageBytes the size limit, if it should be above {@link #BYTES_MAX}
     * @param counter receives the size of each record or run before it is written, and may throw an exception
     */
    RecordPage(ReadRequest request, long limit, long pageBytes, LongConsumer counter, ResponseWriter out) {
        this.namesLogs = request.hasPrefix();
        this.hasRuns = request.getRuns();
        this.bytesMax = Math.clamp(pageBytes, BYTES_MAX, LARGE_BYTES_MAX);
        long recordsMax = (long) RECORDS_MAX * bytesMax / BYTES_MAX;
        this.limit = limit == 0 ? recordsMax : Math.min(limit, recordsMax);
        this.counter = counter;
        this.out = out;
    }

    /**
     * Makes this page skip records that are older than the given time. Skipped records count against the page's limits,
     * so that the work for one page stays bounded.
     */
    RecordPage notBefore(long millis) {
        notBeforeMillis = millis;
        return this;
    }

    @Override
    public boolean test(LogView.LogRecord record) {
        long size = size(record);
        int seen = records + skipped;
        if (seen == limit || (seen > 0 && bytes + size > bytesMax)) {
            return false;
        }
        if (record.timeMillis() < notBeforeMillis) {
            bytes += size;
            skipped++;
        } else {
            add(record, NO_VALUES, 1);
        }
        return true;
    }

    private long size(LogView.LogRecord record) {
        return (long) record.bytes().remaining()
                + record.labels().encoded().remaining()
                + (namesLogs ? record.log().length() : 0);
    }

    @Override
    public int offer(LogView.LogRecord first, Records following) {
        boolean isRun = hasRuns
                && first.timeMillis() >= notBeforeMillis
                && following.size() / following.count() <= RUN_VALUE_BYTES_MAX
                && records + skipped + following.count() < limit
                && bytes + size(first) + following.size() <= bytesMax;
        if (isRun) {
            add(first, following.unsafePacked(), 1 + following.count());
            return 1 + following.count();
        }
        int taken = 0;
        Records.Reader rest = following.reader();
        for (ByteBuffer value = first.bytes(); test(later(first, taken, value)); value = rest.value()) {
            taken++;
            if (!rest.next()) {
                break;
            }
        }
        return taken;
    }

    private static LogView.LogRecord later(LogView.LogRecord first, int steps, ByteBuffer value) {
        return new LogView.LogRecord(
                first.log(),
                first.position() + steps,
                first.sequence() + steps,
                first.timeMillis(),
                value,
                Labels.NONE);
    }

    @Override
    public boolean isFull() {
        return records + skipped == limit || (hasRuns && bytes > bytesMax - UNUSED_BYTES_MAX);
    }

    private void add(LogView.LogRecord record, ByteBuffer following, int count) {
        long size = size(record) + following.remaining();
        counter.accept(size);
        byte[] name = namesLogs ? record.log().getBytes(StandardCharsets.UTF_8) : NO_NAME;
        StoredRecord labels = labels(record.labels());
        out.add(
                ReadResponse.RECORDS_FIELD_NUMBER,
                encodedSize(record, name, following) + labels.getSerializedSize(),
                fields -> {
                    encode(record, name, following, fields);
                    if (!record.labels().isEmpty()) {
                        labels.writeTo(fields);
                    }
                });
        bytes += size;
        records += count;
    }

    static StoredRecord labels(Labels labels) {
        return labels.isEmpty()
                ? StoredRecord.getDefaultInstance()
                : StoredRecord.newBuilder()
                        .putAllHeaders(labels.headers())
                        .addAllTags(labels.tags())
                        .setRedacted(labels.isRedacted())
                        .build();
    }

    /** Writes a {@link StoredRecord} without building one, straight from the bytes of its chunk. */
    private void encode(LogView.LogRecord record, byte[] name, ByteBuffer following, CodedOutputStream fields)
            throws IOException {
        fields.writeInt64(StoredRecord.POSITION_FIELD_NUMBER, record.position());
        fields.writeInt64(StoredRecord.TIME_MS_FIELD_NUMBER, record.timeMillis());
        out.share(StoredRecord.VALUE_FIELD_NUMBER, record.bytes());
        fields.writeInt64(StoredRecord.SEQUENCE_FIELD_NUMBER, record.sequence());
        if (name.length > 0) {
            fields.writeByteArray(StoredRecord.LOG_FIELD_NUMBER, name);
        }
        if (following.hasRemaining()) {
            out.share(StoredRecord.FOLLOWING_FIELD_NUMBER, following);
        }
    }

    private static int encodedSize(LogView.LogRecord record, byte[] name, ByteBuffer following) {
        return CodedOutputStream.computeInt64Size(StoredRecord.POSITION_FIELD_NUMBER, record.position())
                + CodedOutputStream.computeInt64Size(StoredRecord.TIME_MS_FIELD_NUMBER, record.timeMillis())
                + CodedOutputStream.computeByteBufferSize(StoredRecord.VALUE_FIELD_NUMBER, record.bytes())
                + CodedOutputStream.computeInt64Size(StoredRecord.SEQUENCE_FIELD_NUMBER, record.sequence())
                + (name.length == 0 ? 0 : CodedOutputStream.computeByteArraySize(StoredRecord.LOG_FIELD_NUMBER, name))
                + (following.hasRemaining()
                        ? CodedOutputStream.computeByteBufferSize(StoredRecord.FOLLOWING_FIELD_NUMBER, following)
                        : 0);
    }

    boolean isEmpty() {
        return records == 0;
    }

    int records() {
        return records;
    }
}
