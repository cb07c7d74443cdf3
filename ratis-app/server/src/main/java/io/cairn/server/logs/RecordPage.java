package io.cairn.server.logs;

import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.server.rpc.EtcdError;
import io.cairn.server.rpc.ReadAttempt;
import io.cairn.server.rpc.ResponseWriter;
import io.cairn.store.logs.LogView;
import io.cairn.store.model.LogInfo;
import java.util.function.Predicate;

/** Writes the records of one read until the page is full. Not thread-safe. */
final class RecordPage implements Predicate<LogView.LogRecord> {
    /**
     * Together with {@link #RECORDS_MAX}, the largest page that still counts as a small read. A larger record has a
     * page to itself.
     */
    static final int BYTES_MAX = 256 << 10;

    static final int RECORDS_MAX = 4096;

    private final long limit;
    private final ReadAttempt attempt;
    private final ResponseWriter out;
    private int records;
    private long bytes;

    private RecordPage(long limit, ReadAttempt attempt, ResponseWriter out) {
        this.limit = limit == 0 ? RECORDS_MAX : Math.min(limit, RECORDS_MAX);
        this.attempt = attempt;
        this.out = out;
    }

    /** Writes a {@link ReadResponse}, or throws the client-facing error if the position is outside the log. */
    static void write(LogView logs, ReadRequest request, ReadAttempt attempt, ResponseWriter out) {
        LogInfo log = logs.info(request.getLog());
        long from = start(request, log);
        if (from < log.first()) {
            throw EtcdError.trimmed(log.name(), log.first());
        }
        if (from > log.next()) {
            throw EtcdError.wrongPosition(log.name(), log.next());
        }
        logs.read(log, from, new RecordPage(request.getLimit(), attempt, out));
        out.add(ReadResponse.LOG_FIELD_NUMBER, LogMessages.summary(log));
    }

    /** The position of the first record that the request asks for. */
    static long start(ReadRequest request, LogInfo log) {
        return request.getFrom() == 0 ? log.first() : request.getFrom();
    }

    @Override
    public boolean test(LogView.LogRecord entry) {
        bytes += entry.value().length();
        if (records > 0 && bytes > BYTES_MAX) {
            return false;
        }
        attempt.count(entry.value().length());
        out.add(ReadResponse.RECORDS_FIELD_NUMBER, LogMessages.record(entry));
        return ++records < limit;
    }
}
