package io.cairn.server.logs;

import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.AppendResponse;
import io.cairn.api.log.LogRetention;
import io.cairn.api.log.LogSummary;
import io.cairn.api.log.RetainRequest;
import io.cairn.api.log.StoredRecord;
import io.cairn.api.log.TrimRequest;
import io.cairn.common.Bytes;
import io.cairn.server.rpc.EtcdError;
import io.cairn.server.rpc.WireBytes;
import io.cairn.store.command.Operation;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Records;
import io.cairn.store.logs.LogView;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.Retention;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Validates the requests of {@code log.proto}, and converts between its messages and operations. The checks return null
 * for a valid request.
 */
public final class LogMessages {
    private LogMessages() {}

    public static @Nullable EtcdError check(AppendRequest request) {
        EtcdError error = check(request.getLog(), request.getExpected());
        return error == null && request.getRecordsCount() == 0 ? EtcdError.NO_RECORDS : error;
    }

    public static @Nullable EtcdError check(TrimRequest request) {
        return check(request.getLog(), request.getBefore());
    }

    public static @Nullable EtcdError check(RetainRequest request) {
        LogRetention bounds = request.getRetention();
        return check(request.getLog(), bounds.getRecords(), bounds.getBytes(), bounds.getAgeMs());
    }

    static @Nullable EtcdError check(String log, long... numbers) {
        if (!LogInfo.isName(log)) {
            return EtcdError.LOG_NAME;
        }
        return LongStream.of(numbers).anyMatch(number -> number < 0) ? EtcdError.NEGATIVE : null;
    }

    public static Operation.Append append(AppendRequest request) {
        List<Bytes> records =
                request.getRecordsList().stream().map(WireBytes::fromWire).toList();
        return new Operation.Append(request.getLog(), Records.of(records), request.getExpected());
    }

    public static Operation.Trim trim(TrimRequest request) {
        return new Operation.Trim(request.getLog(), request.getBefore());
    }

    public static Operation.Retain retain(RetainRequest request) {
        LogRetention bounds = request.getRetention();
        return new Operation.Retain(
                request.getLog(), new Retention(bounds.getRecords(), bounds.getBytes(), bounds.getAgeMs()));
    }

    /** @param outcome the outcome of an append */
    public static AppendResponse appended(Outcome outcome) {
        return AppendResponse.newBuilder()
                .setPosition(((Outcome.Appended) outcome).first())
                .build();
    }

    /** @param outcome the outcome of a trim or a change of retention */
    public static LogSummary trimmed(Outcome outcome) {
        return summary(((Outcome.Trimmed) outcome).log());
    }

    static LogSummary summary(LogInfo log) {
        Retention bounds = log.retention();
        return LogSummary.newBuilder()
                .setName(log.name())
                .setFirst(log.first())
                .setNext(log.next())
                .setBytes(log.bytes())
                .setRetention(LogRetention.newBuilder()
                        .setRecords(bounds.records())
                        .setBytes(bounds.bytes())
                        .setAgeMs(bounds.ageMillis()))
                .build();
    }

    static StoredRecord record(LogView.LogRecord entry) {
        return StoredRecord.newBuilder()
                .setPosition(entry.position())
                .setTimeMs(entry.timeMillis())
                .setValue(WireBytes.toWire(entry.value()))
                .build();
    }
}
