package io.cairn.server.logs;

import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.StoredRecord;
import io.cairn.server.rpc.ResponseWriter;
import io.cairn.server.rpc.WireBytes;
import io.cairn.store.logs.LogView;
import io.cairn.store.model.LogSelector;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/** Writes the records of one response until the page is full. Not thread-safe. */
final class RecordPage implements Predicate<LogView.LogRecord> {
    /**
     * The size limit of a page. A page within this limit and {@link #RECORDS_MAX} counts as a small read. A record that
     * exceeds this limit gets a page of its own.
     */
    static final int BYTES_MAX = 256 << 10;

    static final int RECORDS_MAX = 4096;

    private final LogSelector logs;
    private final long limit;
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
     * @param counter receives the size of each record before it is written, and may throw an exception
     */
    RecordPage(LogSelector logs, long limit, LongConsumer counter, ResponseWriter out) {
        this.logs = logs;
        this.limit = limit == 0 ? RECORDS_MAX : Math.min(limit, RECORDS_MAX);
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
        String name = logs.isPrefix() ? record.log() : "";
        long size = (long) record.value().length() + name.length();
        int seen = records + skipped;
        if (seen == limit || seen > 0 && bytes + size > BYTES_MAX) {
            return false;
        }
        bytes += size;
        if (record.timeMillis() < notBeforeMillis) {
            skipped++;
            return true;
        }
        counter.accept(size);
        out.add(
                ReadResponse.RECORDS_FIELD_NUMBER,
                StoredRecord.newBuilder()
                        .setLog(name)
                        .setPosition(record.position())
                        .setSequence(record.sequence())
                        .setTimeMs(record.timeMillis())
                        .setValue(WireBytes.toWire(record.value()))
                        .build());
        records++;
        return true;
    }

    boolean isEmpty() {
        return records == 0;
    }
}
